{{/* Names, labels and addresses. A template that needs more than the root context takes a dict with the key "root". */}}

{{- define "stator.name" -}}
{{- .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-stator" .Release.Name) (contains "stator" .Release.Name)) -}}
{{- end -}}

{{/* Takes root, and optionally component and zone. The hooks select pods and volumes by these labels. */}}
{{- define "stator.selector" -}}
app.kubernetes.io/name: stator
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
{{- with .component }}
app.kubernetes.io/component: {{ . }}
{{- end }}
{{- with .zone }}
stator-zone: {{ . | quote }}
{{- end }}
{{- end -}}

{{/* Takes root, name (a suffix, or empty), and optionally component, zone and labels. */}}
{{- define "stator.metadata" -}}
name: {{ list (include "stator.name" .root) .name | compact | join "-" }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "stator.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .root.Release.Service }}
  {{- with .labels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* Returns the zones as a JSON array. */}}
{{- define "stator.zones" -}}
{{- .Values.zones | default (list "a" "b" "c") | toJson -}}
{{- end -}}

{{/* Takes a zone, and returns it as part of an object's name. */}}
{{- define "stator.zoneName" -}}
{{- . | lower | replace "_" "-" | replace "." "-" -}}
{{- end -}}

{{/* Returns the names of the storage pods as a JSON array. */}}
{{- define "stator.storagePods" -}}
{{- $pods := list -}}
{{- range $zone := include "stator.zones" . | fromJsonArray -}}
{{- $set := printf "%s-storage-%s" (include "stator.name" $) (include "stator.zoneName" $zone) -}}
{{- range $ordinal := until (int $.Values.storage.nodesPerZone) -}}
{{- $pods = append $pods (printf "%s-%d" $set $ordinal) -}}
{{- end -}}
{{- end -}}
{{- toJson $pods -}}
{{- end -}}

{{/* Returns the values that cannot change as a JSON object. Do not add a key: the ConfigMap that stores them is immutable. */}}
{{- define "stator.permanentValues" -}}
{{- dict "fullnameOverride" (include "stator.name" .) "clusterDomain" .Values.clusterDomain "region" .Values.region
  "account" .Values.account "security.enabled" (toString .Values.security.enabled) | toJson -}}
{{- end -}}

{{- define "stator.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* Takes root and format, a printf format with the member's ID as argument 1 and its host as argument 2. */}}
{{- define "stator.members" -}}
{{- $set := printf "%s-control-plane" (include "stator.name" .root) -}}
{{- range $ordinal := until 3 -}}
{{- $pod := printf "%s-%d" $set $ordinal -}}
{{- if $ordinal }},{{ end }}{{ printf $.format $pod (printf "%s.%s.%s" $pod $set (include "stator.domain" $.root)) -}}
{{- end -}}
{{- end -}}

{{- define "stator.controlPlane" -}}
{{- include "stator.members" (dict "root" . "format" "%[2]s:7100") -}}
{{- end -}}

{{- define "stator.apiScheme" -}}
{{- ternary "https" "http" (and .Values.security.enabled (not .Values.router.plainHttp)) -}}
{{- end -}}

{{- define "stator.apiAddress" -}}
{{ include "stator.name" . }}.{{ include "stator.domain" . }}:{{ .Values.router.service.port | int }}
{{- end -}}

{{/* Takes root and role, which is a subdirectory that "stator init" writes. */}}
{{- define "stator.secretName" -}}
{{- $key := get (dict "control-plane" "controlPlane" "storage-node" "storage") .role | default .role -}}
{{- get .root.Values.security.secrets $key | default (printf "%s-%s" (include "stator.name" .root) .role) -}}
{{- end -}}

{{/* The Prometheus job of this release. The alert rules and dashboards match jobs that contain "stator". */}}
{{- define "stator.job" -}}
stator/{{ .Release.Namespace }}/{{ .Release.Name }}
{{- end -}}

{{/* Takes a size in Mi or Gi. */}}
{{- define "stator.mebibytes" -}}
{{- mul (regexFind "^[0-9]+" . | atoi) (ternary 1024 1 (hasSuffix "Gi" .)) -}}
{{- end -}}
