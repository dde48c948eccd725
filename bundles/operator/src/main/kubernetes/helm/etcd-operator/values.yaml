image:
  # The name under which you pushed the image.
  repository: quoin
  # Default: v<appVersion>.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# One replica is the leader; the others stand by.
replicas: 1

# false: manage the clusters in the release's namespace.
# true: manage the clusters in all namespaces that are annotated etcd.database.coreos.com/scope=clusterwide.
clusterWide: false

# For backups with the storage type Volume. With several replicas the claim must be ReadWriteMany.
backupVolume:
  existingClaim: ""

# Whether backups and restores that name no Secret use the AWS or Google identity of the service account.
ambientCredentials: false

rbac:
  create: true
serviceAccount:
  create: true
  # Default: the name of the Deployment.
  name: ""
  annotations: {}

extraArgs: []
extraEnv: []
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
resources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 512Mi}
podSecurityContext:
  runAsNonRoot: true
  fsGroup: 1000
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
