# A cluster whose certificates cert-manager issues and renews. The DNS names are for the namespace "etcd".
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: secure-self-signed
spec:
  selfSigned: {}
---
# The authority of clients, and of the members' client ports.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: secure-ca
spec:
  secretName: secure-ca
  issuerRef: {name: secure-self-signed}
  commonName: secure-ca
  isCA: true
  duration: 87600h
  # With a new key, clients and members would not trust each other until all certificates were renewed.
  privateKey: {rotationPolicy: Never}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: secure-ca
spec:
  ca: {secretName: secure-ca}
---
# The authority of peers. Each of its certificates can read and change all data, so issue no other from it.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: secure-peer-ca
spec:
  secretName: secure-peer-ca
  issuerRef: {name: secure-self-signed}
  commonName: secure-peer-ca
  isCA: true
  duration: 87600h
  # With a new key, members would not trust each other until all certificates were renewed.
  privateKey: {rotationPolicy: Never}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: secure-peer-ca
spec:
  ca: {secretName: secure-peer-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: secure-peer
spec:
  secretName: secure-peer
  issuerRef: {name: secure-peer-ca}
  commonName: secure-peer
  usages: [digital signature, key encipherment, server auth, client auth]
  dnsNames: ["*.secure.etcd.svc", "*.secure.etcd.svc.cluster.local"]
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: secure-server
spec:
  secretName: secure-server
  issuerRef: {name: secure-ca}
  commonName: secure-server
  usages: [digital signature, key encipherment, server auth, client auth]
  dnsNames: ["*.secure.etcd.svc", secure-client.etcd.svc, secure-client.etcd.svc.cluster.local, localhost]
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: secure-operator
spec:
  secretName: secure-operator
  issuerRef: {name: secure-ca}
  commonName: secure-operator
  usages: [digital signature, key encipherment, client auth]
---
apiVersion: etcd.database.coreos.com/v1beta2
kind: EtcdCluster
metadata:
  name: secure
spec:
  size: 3
  # Replace with the name under which you pushed the image. Members run <repository>:v<version>.
  repository: quoin
  version: "${project.version}"
  compatibilityLevel: "3.5"
  defragmentation: {schedule: "0 3 * * 0"}
  TLS:
    static:
      member: {peerSecret: secure-peer, serverSecret: secure-server}
      operatorSecret: secure-operator
  pod:
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}
    etcdEnv:
    - {name: ETCD_AUTO_COMPACTION_MODE, value: periodic}
    - {name: ETCD_AUTO_COMPACTION_RETENTION, value: 1h}
    persistentVolumeClaimSpec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 13Gi}
