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
  # Returns the space that compaction has freed, on Sundays at 03:00 UTC.
  defragmentation: {schedule: "0 3 * * 0"}
  pod:
    # With a node for each member, set this too:
    # antiAffinity: true
    # The limit decides how many keys fit: see docs/sizing-and-tuning.md.
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}
    # The rest is what a new cluster gets by default.
    etcdEnv:
    - {name: ETCD_AUTO_COMPACTION_MODE, value: periodic}
    - {name: ETCD_AUTO_COMPACTION_RETENTION, value: 1h}
    persistentVolumeClaimSpec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 13Gi}
