apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "etcd-operator.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "etcd-operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if .Values.backupVolume.existingClaim }}
  # A new pod on another node could not mount a ReadWriteOnce claim beside the old one.
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
  {{- end }}
  selector:
    matchLabels: {{- include "etcd-operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "etcd-operator.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations: {{- toYaml .Values.podAnnotations | nindent 8 }}
    spec:
      serviceAccountName: {{ include "etcd-operator.serviceAccount" . | quote }}
      imagePullSecrets: {{- toYaml .Values.imagePullSecrets | nindent 8 }}
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      nodeSelector: {{- toYaml .Values.nodeSelector | nindent 8 }}
      tolerations: {{- toYaml .Values.tolerations | nindent 8 }}
      affinity: {{- toYaml .Values.affinity | nindent 8 }}
      containers:
      - name: etcd-operator
        image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default (printf "v%s" .Chart.AppVersion) }}"
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
        - etcd-operator
        - -create-crd=false
        - -cluster-wide={{ .Values.clusterWide }}
        - -ambient-credentials={{ .Values.ambientCredentials }}
        {{- if .Values.backupVolume.existingClaim }}
        - -backup-dir=/var/lib/etcd-operator/backups
        {{- end }}
        {{- range .Values.extraArgs }}
        - {{ quote . }}
        {{- end }}
        env:
        - name: MY_POD_NAMESPACE
          valueFrom:
            fieldRef: {fieldPath: metadata.namespace}
        - name: MY_POD_NAME
          valueFrom:
            fieldRef: {fieldPath: metadata.name}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - {name: metrics, containerPort: 8080}
        - {name: restore, containerPort: 19999}
        readinessProbe:
          httpGet: {path: /readyz, port: 8080}
          periodSeconds: 5
        resources: {{- toYaml .Values.resources | nindent 10 }}
        securityContext: {{- toYaml .Values.securityContext | nindent 10 }}
        {{- $tmp := (.Values.securityContext | default dict).readOnlyRootFilesystem }}
        {{- range .Values.extraVolumeMounts }}
        {{- if eq .mountPath "/tmp" }}{{ $tmp = false }}{{ end }}
        {{- end }}
        volumeMounts:
        {{- if $tmp }}
        - {name: tmp, mountPath: /tmp}
        {{- end }}
        {{- if .Values.backupVolume.existingClaim }}
        - {name: backups, mountPath: /var/lib/etcd-operator/backups}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
      {{- if $tmp }}
      - {name: tmp, emptyDir: {}}
      {{- end }}
      {{- with .Values.backupVolume.existingClaim }}
      - {name: backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
      {{- end }}
      {{- with .Values.extraVolumes }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
