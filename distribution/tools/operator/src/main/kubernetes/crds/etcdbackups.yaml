apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdbackups.etcd.database.coreos.com
spec:
  group: etcd.database.coreos.com
  scope: Namespaced
  names:
    kind: EtcdBackup
    listKind: EtcdBackupList
    plural: etcdbackups
    singular: etcdbackup
  versions:
  - name: v1beta2
    served: true
    storage: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - {name: Storage, type: string, jsonPath: .spec.storageType}
    - {name: Interval, type: integer, jsonPath: .spec.backupPolicy.backupIntervalInSecond}
    - {name: Phase, type: string, jsonPath: .status.phase}
    - {name: Revision, type: integer, jsonPath: .status.etcdRevision}
    - {name: Last Success, type: date, jsonPath: .status.lastSuccessDate}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    - {name: Held, type: string, jsonPath: '.status.held[0]'}
    - {name: Path, type: string, jsonPath: .status.path, priority: 1}
    - {name: Reason, type: string, jsonPath: .status.Reason, priority: 1}
    - {name: Message, type: string, jsonPath: .status.message, priority: 1}
    schema:
      openAPIV3Schema:
        description: A single, periodic or continuous backup of an etcd cluster.
        type: object
        required: [spec]
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            description: What to back up, and where to. The operator reports an invalid value in status.Reason.
            type: object
            properties:
              etcdEndpoints:
                description: Client URLs. The snapshot is taken from the member with the highest revision.
                type: array
                items: {type: string}
              clientCASecret: {type: string, description: A Secret whose ca.crt replaces the authorities in clientTLSSecret.}
              clientTLSSecret:
                description: A Secret with the keys etcd-client.crt, etcd-client.key and etcd-client-ca.crt, or with tls.crt, tls.key and ca.crt.
                type: string
              clientAuthSecret:
                description: A Secret with the keys username and password, of a user with the root role.
                type: string
              encryptionSecret:
                description: A Secret with the key public-key, from "quoin archive keygen". Only for a continuous backup.
                type: string
              backupPolicy:
                type: object
                properties:
                  timeoutInSecond: {type: integer, description: The time limit of one backup. Default 3600.}
                  backupIntervalInSecond: {type: integer, description: The time between backups; 0 for a single one.}
                  maxBackups: {type: integer, description: How many periodic backups are kept; 0 for all.}
                  continuous:
                    description: Archive the log below the path, with a base snapshot every backupIntervalInSecond (default 86400).
                    type: boolean
                  retentionInSecond: {type: integer, description: How far back a continuous backup reaches. By default as far as its archive says; 604800 for a new one.}
                  noDelete: {type: boolean, description: "A continuous backup deletes no file, for a write-once bucket."}
                  acceptCluster:
                    description: The ID of a cluster that may continue another's backups. Not needed after a restore of the same EtcdCluster.
                    type: string
              storageType: {type: string, description: "S3, ABS, GCS or Volume."}
              s3:
                description: A file in Amazon S3, or in a store that speaks its protocol.
                type: object
                properties:
                  path: {type: string, description: "bucket/name"}
                  awsSecret: {type: string, description: "A Secret with the keys credentials and, optionally, config."}
                  endpoint: {type: string, description: The URL of a store other than Amazon's.}
                  forcePathStyle: {type: boolean, description: "Put the bucket in the URL's path, not in its host name."}
              abs:
                description: A file in Azure Blob Storage.
                type: object
                properties:
                  path: {type: string, description: "container/name"}
                  absSecret: {type: string, description: "A Secret with the keys storage-account, storage-key and, optionally, cloud."}
                  endpoint: {type: string, description: "The URL of the account's blob service, if it is not the cloud's."}
              gcs:
                description: A file in Google Cloud Storage.
                type: object
                properties:
                  path: {type: string, description: "bucket/name"}
                  gcpSecret: {type: string, description: A Secret with the key access-token or credentials.json.}
                  endpoint: {type: string, description: "The URL of the service, if it is not Google's public one."}
              volume:
                description: A file on the operator's backup volume.
                type: object
                properties:
                  path: {type: string, description: Relative to the directory of this namespace.}
          status:
            type: object
            properties:
              phase: {type: string, description: "Pending, Running, Succeeded or Failed."}
              succeeded: {type: boolean, description: Whether the last finished attempt succeeded.}
              Reason: {type: string, description: Why it failed.}
              failures: {type: integer, description: How many attempts in a row have failed. It sets the delay before the next.}
              message: {type: string, description: "The progress of a running attempt, or a warning."}
              observedGeneration: {type: integer}
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    type: {type: string, description: "Ready, Failed or Held."}
                    status: {type: string}
                    reason: {type: string}
                    message: {type: string}
                    lastTransitionTime: {type: string, format: date-time}
                    observedGeneration: {type: integer}
              lastExecutionDate: {type: string, format: date-time, description: When the last attempt started.}
              ownedPath: {type: string, description: "The store and path that this backup has written to, and that others are refused."}
              timeline: {type: integer, description: The timeline that a continuous backup writes.}
              encryptionKey: {type: string, description: The ID of the public key with which it encrypts.}
              lastSuccessDate: {type: string, format: date-time, description: When the last backup was verified.}
              etcdVersion: {type: string, description: Of the member that gave that backup.}
              etcdRevision: {type: integer, description: Of that backup.}
              path: {type: string, description: "Of that backup, as an EtcdRestore names it."}
              size: {type: integer, description: "Of that backup, in bytes."}
              sha256: {type: string, description: Of that backup's file.}
              clusterID: {type: string, description: "Of the cluster that gave that backup, in hexadecimal."}
              held:
                description: Up to 16 of the backups that are held in the store because the cluster may lack their data. Those that nobody has accepted come first, then the highest revisions.
                type: array
                items: {type: string}
