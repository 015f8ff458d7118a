{{- $router := .Values.router }}
{{- $webIdentity := dict }}
{{- if (.Values.security.webIdentity | default dict).issuer }}
{{- $webIdentity = include "stator.webIdentity" .Values.security.webIdentity | fromYaml }}
{{- $router = deepCopy $router }}
{{- $_ := set $router "volumes" (append ($router.volumes | default list) $webIdentity.volume) }}
{{- $_ := set $router "volumeMounts" (append ($router.volumeMounts | default list) $webIdentity.volumeMount) }}
{{- end }}
{{- $regions := $router.regions | default dict }}
{{- $ports := dict "api" 8000 "metrics" 7302 }}
{{- if $regions.enabled }}{{ $_ := set $ports "region" 7400 }}{{ end }}
{{- with $router.daxPort }}{{ $_ := set $ports "dax" (int .) }}{{ end }}
{{- $role := dict "root" . "component" "router" "role" "router" "values" $router "service" "routers" "scratchData" true
  "ports" $ports }}
{{- include "stator.serviceAndBudget" $role }}
{{- range $zone := include "stator.zones" . | fromJsonArray }}
{{- $args := list
  "--host=$(POD_IP)"
  (printf "--control-plane=%s" (include "stator.controlPlane" $))
  "--region=$(INSTALLED_REGION)"
  (and $regions.enabled $regions.address (printf "--region-address=%s" $regions.address) | default "")
  "--account=$(INSTALLED_ACCOUNT)"
  (printf "--advertised-endpoint=%s" ($router.advertisedEndpoint | default (include "stator.apiAddress" $)))
  (and $router.daxPort $router.daxAdvertisedEndpoint (printf "--dax-advertised-endpoint=%s" $router.daxAdvertisedEndpoint) | default "")
  ($webIdentity.arg | default "")
  (printf "--shutdown-delay=%ds" (int $router.shutdownDelaySeconds))
  (ternary (printf "--az=%s" $zone) "" (eq $.Values.placement "zones"))
  (ternary (ternary "--plain-http" "" $router.plainHttp) "--insecure" $.Values.security.enabled) }}
{{- $pod := merge (dict "zone" $zone "name" (printf "router-%s" (include "stator.zoneName" $zone)) "args" (compact $args)) $role }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "stator.metadata" $pod | nindent 2 }}
spec:
  {{- if not $router.autoscaling.enabled }}
  replicas: {{ $router.replicasPerZone | int }}
  {{- end }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels:
      {{- include "stator.selector" $pod | nindent 6 }}
  template:
    metadata:
      {{- include "stator.podMetadata" $pod | nindent 6 }}
    spec:
      {{- include "stator.podSpec" $pod | nindent 6 }}
      terminationGracePeriodSeconds: {{ add 45 (int $router.shutdownDelaySeconds) }}
      affinity:
        {{- include "stator.antiAffinity" $pod | nindent 8 }}
      {{- include "stator.containers" (dict "values" $pod.values "stator" (include "stator.serverContainer" $pod)) | nindent 6 }}
{{- if $router.autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  {{- include "stator.metadata" $pod | nindent 2 }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: {{ include "stator.name" $ }}-{{ $pod.name }}
  minReplicas: {{ $router.autoscaling.minPerZone | int }}
  maxReplicas: {{ $router.autoscaling.maxPerZone | int }}
  metrics:
    {{- if or $router.sidecars $router.initContainers }}
    - type: ContainerResource
      containerResource:
        container: stator
    {{- else }}
    - type: Resource
      resource:
    {{- end }}
        name: cpu
        target: {type: Utilization, averageUtilization: {{ $router.autoscaling.cpuPercent | int }}}
{{- end }}
{{- end }}
