{{- $name := include "stator.name" . }}
{{- $args := list
  "--id=$(POD_NAME)"
  (printf "--host=$(POD_NAME).%s-control-plane.%s" $name (include "stator.domain" .))
  (printf "--members=%s" (include "stator.members" (dict "root" . "format" "%[1]s=%[2]s:7101:7100")))
  (ternary "--rejoin" "" .Values.controlPlane.rejoin)
  (ternary "--await-restore" "" .Values.controlPlane.awaitRestore) }}
{{- $pod := dict "root" . "component" "control-plane" "role" "control-plane" "values" .Values.controlPlane
  "name" "control-plane" "service" "control-plane" "replicas" 3 "args" (compact $args)
  "ports" (dict "service" 7100 "raft" 7101 "metrics" 7102) }}
{{- include "stator.serviceAndBudget" $pod }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "stator.metadata" $pod | nindent 2 }}
spec:
  {{- include "stator.statefulSetSpec" $pod | nindent 2 }}
  template:
    metadata:
      {{- include "stator.podMetadata" $pod | nindent 6 }}
    spec:
      {{- include "stator.podSpec" $pod | nindent 6 }}
      terminationGracePeriodSeconds: 45
      affinity:
        {{- if eq .Values.placement "zones" }}
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: {{ .Values.zoneLabel | quote }}, operator: In, values: {{ sortAlpha .Values.zones | toJson }}}
        {{- /* Unlike a spread constraint, this never puts two members in one zone while another has no nodes. */}}
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ .Values.zoneLabel | quote }}
              labelSelector:
                matchLabels:
                  {{- include "stator.selector" $pod | nindent 18 }}
        {{- else }}
        {{- include "stator.antiAffinity" $pod | nindent 8 }}
        {{- end }}
      {{- include "stator.containers" (dict "values" $pod.values "stator" (include "stator.serverContainer" $pod)) | nindent 6 }}
