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

# Whether backups and restores that name no Secret use the AWS, Azure or Google identity of the service account.
ambientCredentials: false

monitoring:
  # A ServiceMonitor for the operator and a PodMonitor for the members. Needs the Prometheus Operator.
  serviceMonitor: false
  # A PrometheusRule with monitoring/alerts.yaml. Needs the Prometheus Operator.
  alerts: false
  # A ConfigMap with monitoring/dashboard.json, labelled for Grafana's sidecar.
  dashboard: false
  # The labels by which your Prometheus selects monitors and rules.
  labels: {}

# Whether "helm install" creates the CRDs that are missing. It never changes one that exists.
installCRDs: true

rbac:
  create: true
serviceAccount:
  create: true
  # Default: the name of the Deployment.
  name: ""
  annotations: {}

extraArgs: []
extraEnv: []
# As in a pod, such as for a trust store. A mount at /tmp gives snapshots in transit a volume of their own.
extraVolumes: []
extraVolumeMounts: []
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
  # true mounts an emptyDir at /tmp, for which "kubectl drain" needs --delete-emptydir-data.
  readOnlyRootFilesystem: false
  capabilities: {drop: [ALL]}
