apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdrestores.etcd.database.coreos.com
spec:
  group: etcd.database.coreos.com
  scope: Namespaced
  names:
    kind: EtcdRestore
    listKind: EtcdRestoreList
    plural: etcdrestores
    singular: etcdrestore
  versions:
  - name: v1beta2
    served: true
    storage: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - {name: Cluster, type: string, jsonPath: .spec.etcdCluster.name}
    - {name: Storage, type: string, jsonPath: .spec.backupStorageType}
    - {name: Phase, type: string, jsonPath: .status.phase}
    - {name: Revision, type: integer, jsonPath: .status.plan.newRevision}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    - {name: Message, type: string, jsonPath: .status.message, priority: 1}
    - {name: Reason, type: string, jsonPath: .status.reason, priority: 1}
    schema:
      openAPIV3Schema:
        description: Replaces the members and data of an EtcdCluster by a backup, once.
        type: object
        required: [spec]
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            description: What to restore, and where from. The operator reports an invalid value in status.reason.
            type: object
            properties:
              id: {type: string, description: "A name of your choice. A restore with this id runs once for its cluster, however often it is created. Without one, it runs once for its name and backup."}
              etcdCluster:
                type: object
                properties:
                  name: {type: string, description: An EtcdCluster in this namespace.}
              revision: {type: integer, description: Restore this revision of a continuous backup.}
              time: {type: string, description: "Restore this time (RFC 3339) of a continuous backup, or \"latest\"."}
              asOf: {type: string, description: "Read a versioned bucket as it was at this time (RFC 3339), before files were overwritten or deleted."}
              timeline: {type: integer, description: "The timeline of that revision or time. Needed only if it is in several."}
              encryptionSecret: {type: string, description: "For an encrypted continuous backup, a Secret with the key private-key."}
              revisionBump: {type: integer, description: What is added to the revision. By default the new revision follows from the clock.}
              backupStorageType: {type: string, description: "S3, ABS, GCS or Volume."}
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
              phase: {type: string, description: "Pending, Verifying, Verified, Restoring, Succeeded or Failed."}
              succeeded: {type: boolean, description: Whether the first member serves the restored data.}
              reason: {type: string, description: Why the restore failed.}
              message: {type: string, description: "What the restore is doing or waiting for; once it has succeeded, its warnings."}
              observedGeneration: {type: integer}
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    type: {type: string, description: Ready or Failed.}
                    status: {type: string}
                    reason: {type: string}
                    message: {type: string}
                    lastTransitionTime: {type: string, format: date-time}
                    observedGeneration: {type: integer}
              plan:
                description: Recorded once the backup is verified.
                type: object
                properties:
                  cluster: {type: string}
                  clusterUID: {type: string}
                  member: {type: string, description: The first member of the restored cluster.}
                  sha256: {type: string, description: Of the backup's file.}
                  backupRevision: {type: integer}
                  backupIndex: {type: integer, description: The last entry of a continuous backup that is restored.}
                  backupTimeline: {type: integer, description: The timeline of that entry.}
                  warnings:
                    description: Why the restored state may not be the one that the spec asks for.
                    type: array
                    items: {type: string}
                  newRevision: {type: integer, description: At which the restored cluster starts.}
