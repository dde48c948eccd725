apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdclusters.etcd.database.coreos.com
spec:
  group: etcd.database.coreos.com
  scope: Namespaced
  names:
    kind: EtcdCluster
    listKind: EtcdClusterList
    plural: etcdclusters
    singular: etcdcluster
    shortNames: [etcd]
  versions:
  - name: v1beta2
    served: true
    storage: true
    subresources:
      status: {}
      scale:
        specReplicasPath: .spec.size
        statusReplicasPath: .status.size
        labelSelectorPath: .status.selector
    additionalPrinterColumns:
    - {name: Size, type: integer, jsonPath: .spec.size}
    - {name: Ready, type: integer, jsonPath: .status.readyMembers}
    - {name: Version, type: string, jsonPath: .status.currentVersion}
    - {name: Phase, type: string, jsonPath: .status.phase}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    - {name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
    - {name: Leader, type: string, jsonPath: .status.leader, priority: 1}
    - {name: Paused, type: boolean, jsonPath: .status.controlPaused, priority: 1}
    - {name: Reason, type: string, jsonPath: .status.reason, priority: 1}
    schema:
      openAPIV3Schema:
        description: A cluster of Quoin or etcd members.
        type: object
        required: [spec]
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            description: The desired cluster. The operator reports an invalid value in the condition InvalidSpec.
            type: object
            properties:
              size:
                description: The number of members, from 1 to 9.
                type: integer
              repository:
                description: The image without a tag. Default quay.io/coreos/etcd, if version is set.
                type: string
              version:
                description: >-
                  Without image, members run <repository>:v<version>. Default 3.2.13, if repository is set. A version of etcd is also the
                  default of compatibilityLevel.
                type: string
              image:
                description: The image with a tag, a digest or both. It takes the place of <repository>:v<version>. Without all three, a new cluster gets the operator's own image.
                type: string
              compatibilityLevel:
                description: >-
                  The version of etcd that Quoin behaves as, from "3.3" to "3.7". Without it and without a version of etcd, a member
                  takes the level of the cluster that it joins.
                type: string
              paused:
                description: If true, the operator only reports the status.
                type: boolean
              disruptionBudget:
                description: Whether a PodDisruptionBudget protects the quorum. Default true.
                type: boolean
              unhealthyTimeoutInSecond:
                description: How long a member may be unhealthy while there is a quorum, before it is replaced. Default 120.
                type: integer
              startupTimeoutInSecond:
                description: The same for a member that is still starting, if it is longer. Default 1800.
                type: integer
              clientAuthSecret:
                description: For a cluster with authentication, a Secret with the username and password of a user with the root role.
                type: string
              defragmentation:
                description: Defragments one member at a time. Set one of the two fields.
                type: object
                properties:
                  schedule:
                    description: Five cron fields, in UTC.
                    type: string
                  intervalInSecond: {type: integer}
              deployments:
                description: Lets "quoin deploy" give all members, also later ones, the same bundles and engine. A change replaces the members.
                type: object
                properties:
                  publicKeys:
                    description: The contents of 1 to 16 .pub files from "quoin deploy keygen".
                    type: array
                    items: {type: string}
                  clusterName:
                    description: The name for which deployments are signed. Default the cluster's ID, which a restore changes.
                    type: string
              TLS:
                description: Cannot be turned on or off once the cluster runs.
                type: object
                properties:
                  static:
                    type: object
                    properties:
                      member:
                        type: object
                        properties:
                          peerSecret:
                            description: A Secret with peer.crt, peer.key and peer-ca.crt, or with tls.crt, tls.key and ca.crt.
                            type: string
                          serverSecret:
                            description: A Secret with server.crt, server.key and server-ca.crt, or with tls.crt, tls.key and ca.crt.
                            type: string
                      operatorSecret:
                        description: A Secret with etcd-client.crt, etcd-client.key and etcd-client-ca.crt, or with tls.crt, tls.key and ca.crt.
                        type: string
                      peerCASecret:
                        description: A Secret whose ca.crt replaces the authorities in peerSecret.
                        type: string
                      clientCASecret:
                        description: A Secret whose ca.crt replaces the authorities in serverSecret and operatorSecret.
                        type: string
                      mountOperatorSecret:
                        description: Whether the members' pods mount operatorSecret, which they do not need. Default false for a new cluster.
                        type: boolean
              pod:
                description: How pods are made. A change replaces the members one at a time.
                type: object
                properties:
                  labels:
                    description: The labels app and etcd_* are reserved.
                    type: object
                    additionalProperties: {type: string}
                  annotations:
                    type: object
                    additionalProperties: {type: string}
                  nodeSelector:
                    type: object
                    additionalProperties: {type: string}
                  affinity: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  antiAffinity:
                    description: Requires a separate node for each member, unless affinity is set. Without it, the members of a new cluster prefer separate nodes.
                    type: boolean
                  resources: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  tolerations:
                    type: array
                    items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  topologySpreadConstraints:
                    type: array
                    items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  priorityClassName: {type: string}
                  imagePullSecrets:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                  serviceAccountName:
                    description: The members' service account, whose token is then mounted. The operator's own is refused.
                    type: string
                  volumes:
                    description: More volumes, of the types that the Pod Security level restricted allows. hostPath is refused.
                    type: array
                    items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  volumeMounts:
                    description: Mounts of those volumes in the etcd container.
                    type: array
                    items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  etcdEnv:
                    description: Variables of the etcd container.
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        value: {type: string}
                        valueFrom: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  persistentVolumeClaimSpec:
                    description: A claim for each member, which outlives the EtcdCluster. For a new cluster, the default is 13Gi of the default storage class.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  securityContext:
                    description: Of the pod. It is merged with defaults that meet the Pod Security level restricted.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  containerSecurityContext: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  busyboxImage:
                    description: If set, an init container with this image waits for the DNS name of the pod.
                    type: string
                  DNSTimeoutInSecond:
                    description: How long that container waits; 0 is forever. Above 0 it adds the container, by default with busybox:1.28.0-glibc.
                    type: integer
          status:
            type: object
            properties:
              phase:
                description: Creating, Running or Failed.
                type: string
              reason:
                description: What the operator waits for, or what failed.
                type: string
              controlPaused: {type: boolean}
              conditions:
                type: array
                items:
                  type: object
                  properties:
                    type:
                      description: Ready, Available, Recovering, Scaling, Upgrading, RolloutStopped or InvalidSpec.
                      type: string
                    status: {type: string}
                    lastUpdateTime: {type: string}
                    lastTransitionTime: {type: string}
                    reason: {type: string}
                    message: {type: string}
                    observedGeneration: {type: integer}
              alarms:
                description: The raised alarms, each with the name of its member, or the ID of one that has left.
                type: array
                items:
                  type: object
                  properties:
                    type: {type: string}
                    member: {type: string}
              selector:
                description: The label selector of the members' pods.
                type: string
              size:
                description: The number of voting members.
                type: integer
              readyMembers: {type: integer}
              serviceName: {type: string}
              clientPort: {type: integer}
              members:
                type: object
                properties:
                  ready: {type: array, items: {type: string}}
                  unready: {type: array, items: {type: string}}
              leader: {type: string}
              currentVersion: {type: string}
              targetVersion: {type: string}
              restore:
                description: The restore that controls the cluster's pods.
                type: string
              bootstrapped:
                description: Whether the cluster has had a quorum. If so, it is never started empty again.
                type: boolean
              tls:
                description: Which connections use TLS.
                type: string
              clusterIDs:
                description: etcd's IDs of this cluster, the current one last. Each restore adds one.
                type: array
                items: {type: string}
              observedGeneration: {type: integer}
