{{- $roles := dict "control-plane" .Values.controlPlane "storage-node" .Values.storage "router" .Values.router }}
{{- if .Values.admin.enabled }}{{ $_ := set $roles "admin" .Values.admin }}{{ end }}
{{- $taken := list (printf "%s-prepare" (include "stator.name" .)) (printf "%s-rollout" (include "stator.name" .)) }}
{{- if (.Values.volumeReplacer | default dict).enabled }}{{ $taken = append $taken (printf "%s-volume-replacer" (include "stator.name" .)) }}{{ end }}
{{- range $component, $values := $roles }}
{{- $account := $values.serviceAccount | default dict }}
{{- $role := dict "root" $ "name" $component "component" $component "values" $values }}
{{- $name := include "stator.serviceAccountName" $role }}
{{- if $account.create }}
{{- if has $name $taken }}
{{- fail (printf "The chart already creates the service account %s. To share an account, set serviceAccount.create for one role, and only serviceAccount.name for the others." $name) }}
{{- end }}
{{- $taken = append $taken $name }}
{{- $metadata := set (include "stator.metadata" $role | fromYaml) "name" $name }}
{{- with $account.annotations }}{{ $_ := set $metadata "annotations" . }}{{ end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- toYaml $metadata | nindent 2 }}
automountServiceAccountToken: false
{{- else if $account.annotations }}
{{- fail (printf "The serviceAccount.annotations of the %s pods need serviceAccount.create=true. The chart does not change an existing account." $component) }}
{{- end }}
{{- end }}
