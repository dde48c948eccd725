apiVersion: etcd.database.coreos.com/v1beta2
kind: EtcdBackup
metadata:
  name: example-hourly
spec:
  etcdEndpoints:
  - http://example-client.default.svc:2379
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
