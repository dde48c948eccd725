# Replaces all members and all data of the cluster.
apiVersion: etcd.database.coreos.com/v1beta2
kind: EtcdRestore
metadata:
  name: example
spec:
  # It runs once for this id, however often it is created. Give the next restore another.
  id: restore-1
  etcdCluster:
    name: example
  backupStorageType: S3
  s3:
    # kubectl get etcdbackup example-hourly -o jsonpath='{.status.path}'
    path: my-bucket/etcd/example_v1234_2026-01-02-03:04:05
    awsSecret: aws
    # For a store other than Amazon's:
    # endpoint: https://s3.example.com
    # forcePathStyle: true
