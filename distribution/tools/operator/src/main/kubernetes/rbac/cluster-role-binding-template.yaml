apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "<ROLE_BINDING_NAME>"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "<ROLE_NAME>"
subjects:
- kind: ServiceAccount
  name: "<SERVICE_ACCOUNT>"
  namespace: "<NAMESPACE>"
