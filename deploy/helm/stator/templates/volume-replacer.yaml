{{- $replacer := .Values.volumeReplacer | default dict }}
{{- if $replacer.enabled }}
{{- $name := include "stator.name" . }}
{{- $account := printf "%s-volume-replacer" $name }}
{{- $pods := include "stator.storagePods" . | fromJsonArray }}
{{- range until 3 }}{{ $pods = append $pods (printf "%s-control-plane-%d" $name .) }}{{ end }}
{{- $claims := list }}
{{- range $pods }}{{ $claims = append $claims (printf "data-%s" .) }}{{ end }}
{{- include "stator.account" (dict "root" . "name" "volume-replacer" "rules" (list
  (dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "list"))
  (dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "delete") "resourceNames" $pods)
  (dict "apiGroups" (list "") "resources" (list "persistentvolumeclaims") "verbs" (list "get" "delete") "resourceNames" $claims))) }}
{{- $pod := dict "root" . "name" "volume-replacer" "component" "volume-replacer" "role" "admin" "values" .Values.admin "account" $account }}
{{- $clusterRole := printf "%s:%s" .Release.Namespace $account }}
{{- $metadata := set (omit (include "stator.metadata" $pod | fromYaml) "namespace") "name" $clusterRole }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [list]}
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $clusterRole | quote }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ .Release.Namespace | quote }}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "stator.metadata" $pod | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels:
      {{- include "stator.selector" $pod | nindent 6 }}
  template:
    metadata:
      {{- include "stator.podMetadata" $pod | nindent 6 }}
    spec:
      {{- include "stator.podSpec" $pod | nindent 6 }}
      containers:
        - {{ include "stator.container" $pod | indent 10 | trim }}
          args:
            - kubernetes
            - replace-volumes
            - {{ printf "--release=%s" .Release.Name | quote }}
            {{- with $replacer.nodeLabel }}
            - --node-label={{ . }}
            {{- end }}
            {{- if hasKey $replacer "delaySeconds" }}
            - --delay={{ int $replacer.delaySeconds }}
            {{- end }}
{{- end }}
