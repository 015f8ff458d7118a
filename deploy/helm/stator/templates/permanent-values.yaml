{{- /*
The check hook compares a new revision with these values. Servers read their account and region here, so an upgrade that
skips the hook cannot change them either: Kubernetes refuses the update.
*/ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "stator.metadata" (dict "root" . "name" "permanent-values" "component" "permanent-values") | nindent 2 }}
  annotations:
    # The volumes outlast an uninstall, and storage pods can outlast a rollback to a chart without this object.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false
immutable: true
data:
  {{- range $name, $value := include "stator.permanentValues" . | fromJson }}
  {{ $name }}: {{ quote $value }}
  {{- end }}
