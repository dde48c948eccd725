{{- /*
Helm 4 applies a chart's crds/ folder over what is installed, which would take fields from the newer operators of other namespaces. So only
missing CRDs are created. As hooks they are no part of the release, and neither a rollback nor an uninstall touches them.
*/}}
{{- if and .Release.IsInstall .Values.installCRDs }}
{{- range $path, $_ := .Files.Glob "definitions/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- if not (lookup $crd.apiVersion $crd.kind "" $crd.metadata.name) }}
{{- /* The default policy would delete the object before it is created. */}}
{{- $_ := set $crd.metadata "annotations" (dict "helm.sh/hook" "pre-install" "helm.sh/hook-delete-policy" "hook-failed") }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
{{- end }}
