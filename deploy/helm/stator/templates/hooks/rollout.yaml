{{- /* These permissions are not hooks, so that a rollout continues after Helm has stopped waiting for it. */ -}}
{{- include "stator.account" (dict "root" . "name" "rollout" "rules" (list
  (dict "apiGroups" (list "") "resources" (list "pods" "persistentvolumeclaims") "verbs" (list "list" "delete"))
  (dict "apiGroups" (list "") "resources" (list "pods/eviction") "verbs" (list "create"))
  (dict "apiGroups" (list "apps") "resources" (list "statefulsets") "verbs" (list "list")))) }}
{{- /*
Argo CD would start a PostSync hook only when all pods are ready, so the Job could never replace a broken pod. Within the
Sync phase and one wave, it creates Jobs after it has applied the StatefulSets and Deployments.

Helm does not wait for StatefulSets with the OnDelete strategy, so the Job also runs after an installation, unless the
members wait for a restore.
*/}}
{{- $events := ternary "post-upgrade,post-rollback" "post-install,post-upgrade,post-rollback" .Values.controlPlane.awaitRestore }}
---
{{ include "stator.hookJob" (dict "root" . "name" "rollout" "events" $events "phase" "Sync" "weight" 0 "account" "rollout" "role" "admin"
  "args" (list (printf "--pause=%d" (int .Values.rollout.pauseSeconds)) (printf "--timeout=%d" (int .Values.rollout.timeoutSeconds)))) }}
