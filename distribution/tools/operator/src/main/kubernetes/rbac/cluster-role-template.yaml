apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "<ROLE_NAME>"
rules:
- apiGroups: [etcd.database.coreos.com]
  resources: [etcdclusters, etcdbackups, etcdrestores]
  verbs: [get, list, watch, patch, update]
- apiGroups: [etcd.database.coreos.com]
  resources: [etcdclusters/status, etcdbackups/status, etcdrestores/status]
  verbs: [get, patch, update]
- apiGroups: [""]
  resources: [pods, persistentvolumeclaims]
  verbs: [get, list, watch, create, patch, update, delete]
# The readiness gate of a member.
- apiGroups: [""]
  resources: [pods/status]
  verbs: [update]
- apiGroups: [""]
  resources: [services]
  verbs: [get, create, patch]
- apiGroups: [""]
  resources: [events]
  verbs: [create]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, create, patch, update, delete]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, patch, update]
# For the file that closes the peer port, and for TLS, backups and restores.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create, delete]
# A restore checks that the new claims fit.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list]
# The last two rules are not needed with -create-crd=false.
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  verbs: [create]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames:
  - etcdclusters.etcd.database.coreos.com
  - etcdbackups.etcd.database.coreos.com
  - etcdrestores.etcd.database.coreos.com
  verbs: [get, list, watch, patch]
