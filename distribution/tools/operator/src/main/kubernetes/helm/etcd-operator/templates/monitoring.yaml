{{- define "etcd-operator.monitoringMetadata" -}}
name: {{ include "etcd-operator.name" . }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "etcd-operator.labels" . | nindent 2 }}
  {{- with .Values.monitoring.labels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{- $monitoring := .Values.monitoring | default dict }}
{{- if $monitoring.serviceMonitor }}
---
apiVersion: v1
kind: Service
metadata: {{- include "etcd-operator.monitoringMetadata" . | nindent 2 }}
spec:
  clusterIP: None
  selector: {{- include "etcd-operator.selector" . | nindent 4 }}
  ports:
  - {name: metrics, port: 8080, targetPort: metrics}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "etcd-operator.monitoringMetadata" . | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "etcd-operator.selector" . | nindent 6 }}
  endpoints:
  # The label "namespace" of a backup's metrics is that of the backup.
  - {port: metrics, honorLabels: true}
---
# Both Services of a cluster select every member, and neither has the metrics port.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "etcd-operator.monitoringMetadata" . | nindent 2 }}
spec:
  {{- if .Values.clusterWide }}
  namespaceSelector: {any: true}
  {{- end }}
  selector:
    matchLabels: {app: etcd}
    matchExpressions:
    - {key: etcd_cluster, operator: Exists}
  podTargetLabels: [etcd_cluster]
  podMetricsEndpoints:
  - port: metrics
{{- end }}
{{- if $monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "etcd-operator.monitoringMetadata" . | nindent 2 }}
spec: {{- .Files.Get "monitoring/alerts.yaml" | trim | nindent 2 }}
  # Only the chart knows that an operator must exist. This takes over when EtcdOperatorDown ends.
  - name: quoin-installation
    rules:
    - alert: EtcdOperatorNotScraped
      expr: absent_over_time(etcd_operator_leader{namespace={{ .Release.Namespace | quote }}}[23h])
      for: 15m
      labels: {severity: critical}
      annotations:
        summary: Prometheus has no metrics of the operator in {{ .Release.Namespace }}. Check its Deployment and the ServiceMonitor.
{{- end }}
{{- if $monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "etcd-operator.monitoringMetadata" . | nindent 2 }}
    grafana_dashboard: "1"
data:
  quoin.json: {{ .Files.Get "monitoring/dashboard.json" | quote }}
{{- end }}
