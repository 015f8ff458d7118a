{{/* The parts that the three server roles share. These templates take the dict that _pod.tpl describes. */}}

{{/* Also takes args, and ports (a dict of names and numbers, which includes "metrics"). */}}
{{- define "stator.serverContainer" -}}
{{- $scheme := ternary "HTTPS" "HTTP" .root.Values.security.enabled -}}
{{ include "stator.container" (merge (dict "server" true) .) }}
args:
  - {{ .component }}
  - --data=/data/{{ .component }}
  - --bind=0.0.0.0
  - --memory={{ div (mul (include "stator.mebibytes" .values.memory) 3) 4 }}m
  {{- range $name, $port := .ports }}
  - --{{ ternary "port" (printf "%s-port" $name) (eq $name "api") }}={{ $port }}
  {{- end }}
  {{- range .args }}
  - {{ . | quote }}
  {{- end }}
  {{- with include "stator.objectStoreArgs" . }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- $settings := deepCopy .root.Values.settings }}
  {{- range $name, $value := .values.settings }}
  {{- $_ := set $settings $name $value }}
  {{- end }}
  {{- range $name, $value := $settings }}
  {{- if not (kindIs "invalid" $value) }}
  {{- /* toJson prints large numbers without an exponent. Kubernetes would expand $(NAME). */}}
  - {{ printf "--%s=%s" $name (ternary (toString $value) (toJson $value) (kindIs "string" $value)) | replace "$" "$$" | quote }}
  {{- end }}
  {{- end }}
ports:
  {{- range $name, $port := .ports }}
  - {name: {{ $name }}, containerPort: {{ $port }}}
  {{- end }}
startupProbe:
  httpGet: {path: /health, port: metrics, scheme: {{ $scheme }}}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 900
readinessProbe:
  httpGet: {path: /ready, port: metrics, scheme: {{ $scheme }}}
  {{- if ne .component "router" }}
  {{- /* The budget must hold the next eviction until every process can resolve this pod's new address. */}}
  initialDelaySeconds: {{ ternary .root.Values.dnsCacheSeconds 30 (hasKey .root.Values "dnsCacheSeconds") | int }}
  {{- end }}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 2
livenessProbe:
  httpGet: {path: /health, port: metrics, scheme: {{ $scheme }}}
  periodSeconds: 10
  timeoutSeconds: 10
  failureThreshold: 6
{{- end -}}

{{/* Keeps the pods of a component on different machines. */}}
{{- define "stator.antiAffinity" -}}
{{- $pods := include "stator.selector" (pick . "root" "component") | fromYaml -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $pods) -}}
podAntiAffinity:
  {{- if and (eq .root.Values.placement "hosts") (ne .component "router") }}
  requiredDuringSchedulingIgnoredDuringExecution:
    {{- list $term | toYaml | nindent 4 }}
  {{- else }}
  preferredDuringSchedulingIgnoredDuringExecution:
    {{- list (dict "weight" 100 "podAffinityTerm" $term) | toYaml | nindent 4 }}
  {{- end }}
{{- end -}}

{{/* The spec of a StatefulSet without its pod template. Also takes service (a suffix) and replicas. */}}
{{- define "stator.statefulSetSpec" -}}
serviceName: {{ include "stator.name" .root }}-{{ .service }}
replicas: {{ .replicas | int }}
podManagementPolicy: Parallel
updateStrategy:
  type: OnDelete # The rollout hook restarts the pods, one at a time over all zones.
selector:
  matchLabels:
    {{- include "stator.selector" . | nindent 4 }}
volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .values.volume.storageClass }}
      storageClassName: {{ . | quote }}
      {{- end }}
      resources:
        requests:
          storage: {{ .values.volume.size }}
{{- end -}}

{{/* A component's headless Service, and its one disruption budget over all zones. Also takes service, replicas and ports. */}}
{{- define "stator.serviceAndBudget" -}}
{{- $component := dict "root" .root "component" .component "name" .service -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "stator.metadata" $component | nindent 2 }}
spec:
  clusterIP: None
  {{- /* Members and nodes must reach each other to become ready. */}}
  publishNotReadyAddresses: {{ ne .component "router" }}
  selector:
    {{- include "stator.selector" $component | nindent 4 }}
  ports:
    {{- range $name, $port := .ports }}
    - {name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }}}
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "stator.metadata" $component | nindent 2 }}
spec:
  {{- if eq .component "storage-node" }}
  {{- /* Kubernetes computes maxUnavailable from the StatefulSets of existing pods, so it would ignore a zone that has no pod. */}}
  minAvailable: {{ sub (include "stator.storagePods" .root | fromJsonArray | len) 1 }}
  {{- else }}
  maxUnavailable: 1
  {{- end }}
  {{- if eq .component "router" }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels:
      {{- include "stator.selector" $component | nindent 6 }}
    {{- if eq .component "storage-node" }}
    {{- /* The budget names the pods that it counts, so it is right even if the StatefulSets were not changed with it. */}}
    matchExpressions:
      - {key: statefulset.kubernetes.io/pod-name, operator: In, values: {{ include "stator.storagePods" .root }}}
    {{- end }}
{{- end -}}
