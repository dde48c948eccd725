{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "etcd-operator.serviceAccount" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "etcd-operator.labels" . | nindent 4 }}
  annotations: {{- toYaml .Values.serviceAccount.annotations | nindent 4 }}
{{- end }}
{{- if .Values.rbac.create }}
{{- $kind := ternary "ClusterRole" "Role" .Values.clusterWide }}
{{- $name := include "etcd-operator.name" . }}
{{- $name = ternary (printf "%s-%s" $name .Release.Namespace) $name .Values.clusterWide }}
{{- $role := .Files.Get "cluster-role-template.yaml" | fromYaml }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  {{- if not .Values.clusterWide }}
  namespace: {{ .Release.Namespace | quote }}
  {{- end }}
  labels: {{- include "etcd-operator.labels" . | nindent 4 }}
rules:
{{- /* Helm installs the CRDs, so the operator needs no rights to them. */}}
{{- range required "the chart is incomplete; use the one in the distribution" $role.rules }}
{{- if not (has "apiextensions.k8s.io" .apiGroups) }}
{{ toYaml (list .) }}
{{- end }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $name }}
  {{- if not .Values.clusterWide }}
  namespace: {{ .Release.Namespace | quote }}
  {{- end }}
  labels: {{- include "etcd-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ $name }}
subjects:
- kind: ServiceAccount
  name: {{ include "etcd-operator.serviceAccount" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
{{- end }}
