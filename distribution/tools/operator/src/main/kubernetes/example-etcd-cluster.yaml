apiVersion: etcd.database.coreos.com/v1beta2
kind: EtcdCluster
metadata:
  name: example
spec:
  size: 3
  # Replace with the name under which you pushed the image. Members run <repository>:v<version>.
  repository: quoin
  version: "${project.version}"
  # Or name the image as a whole, which may have a digest:
  # image: quoin@sha256:DIGEST
  compatibilityLevel: "3.5"
  pod:
    resources:
      requests: {cpu: 500m, memory: 1Gi}
      limits: {memory: 1Gi}
    persistentVolumeClaimSpec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 8Gi}
