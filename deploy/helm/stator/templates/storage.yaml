{{- $role := dict "root" . "component" "storage-node" "role" "storage-node" "values" .Values.storage
  "service" "storage" "replicas" .Values.storage.nodesPerZone
  "ports" (dict "service" 7200 "raft" 7201 "metrics" 7202) -}}
{{- /*
Selects the pods that the main budget does not, such as those of a failed scale-in, and lets none of them stop.
It comes first, so that a scale-in never leaves such a pod without a budget.
*/ -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "stator.metadata" (dict "root" . "component" "storage-node" "name" "storage-surplus") | nindent 2 }}
spec:
  minAvailable: 100%
  selector:
    matchLabels:
      {{- include "stator.selector" $role | nindent 6 }}
    matchExpressions:
      - {key: statefulset.kubernetes.io/pod-name, operator: NotIn, values: {{ include "stator.storagePods" . }}}
---
{{ include "stator.serviceAndBudget" $role }}
{{- range $zone := include "stator.zones" . | fromJsonArray }}
{{- $args := list
  (printf "--az=%s" $zone)
  (printf "--host=$(POD_NAME).%s-storage.%s" (include "stator.name" $) (include "stator.domain" $))
  (printf "--control-plane=%s" (include "stator.controlPlane" $))
  "--region=$(INSTALLED_REGION)" }}
{{- $pod := merge (dict "zone" $zone "name" (printf "storage-%s" (include "stator.zoneName" $zone)) "args" $args) $role }}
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
        {{- include "stator.antiAffinity" $pod | nindent 8 }}
      {{- include "stator.containers" (dict "values" $pod.values "stator" (include "stator.serverContainer" $pod)) | nindent 6 }}
{{- end }}
