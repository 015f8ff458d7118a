{{- /*
The check hook compares a new revision with these values. Servers read their account and region here, so an upgrade that
skips the hook cannot change them either: Kubernetes refuses the update.
*/ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "stator.metadata" (dict "root" . "name" "permanent-values" "component" "permanent-values") | nindent 2 }}
immutable: true
data:
  {{- range $name, $value := include "stator.permanentValues" . | fromJson }}
  {{ $name }}: {{ quote $value }}
  {{- end }}
