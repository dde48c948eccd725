{{- /*
Helm 4 applies a chart's crds/ folder over what is installed, which would take fields from the newer operators of other namespaces. So only
missing CRDs are created. As hooks they are no part of the release, and neither a rollback nor an uninstall touches them. Their policy is
hook-failed, because the default would delete an object before it is created.

Argo CD deletes every hook, either before each sync or after one that has failed, and Kubernetes would delete all EtcdClusters with their
CRD. It runs "helm template", which cannot even list CRDs. There they are ordinary objects, marked never to be deleted.
*/}}
{{- if and .Release.IsInstall .Values.installCRDs }}
{{- range $path, $_ := .Files.Glob "definitions/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- if not (lookup $crd.apiVersion $crd.kind "" $crd.metadata.name) }}
{{- $hook := dict "helm.sh/hook" "pre-install" "helm.sh/hook-delete-policy" "hook-failed" }}
{{- $kept := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false" }}
{{- $hasCluster := not (empty (lookup $crd.apiVersion $crd.kind "" "")) }}
{{- $_ := set $crd.metadata "annotations" (ternary $hook $kept $hasCluster) }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
{{- end }}
