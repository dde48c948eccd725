apiVersion: etcd.database.coreos.com/v1beta2
kind: EtcdBackup
metadata:
  name: example-hourly
spec:
  etcdEndpoints:
  # As the operator's pod resolves it. For a cluster in another namespace: http://example-client.NAMESPACE.svc:2379
  - http://example-client:2379
  backupPolicy:
    # Leave both out for a single backup.
    backupIntervalInSecond: 3600
    maxBackups: 24
  storageType: S3
  s3:
    path: my-bucket/etcd/example
    # kubectl create secret generic aws --from-file=credentials --from-file=config
    awsSecret: aws
    # For a store other than Amazon's:
    # endpoint: https://s3.example.com
    # forcePathStyle: true
