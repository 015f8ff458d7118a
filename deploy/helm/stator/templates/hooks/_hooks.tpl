{{/* Takes root, name, rules (a list), and optionally annotations and labels. */}}
{{- define "stator.account" -}}
{{- $name := printf "%s-%s" (include "stator.name" .root) .name -}}
{{- range $kind := list "ServiceAccount" "Role" "RoleBinding" }}
---
apiVersion: {{ ternary "v1" "rbac.authorization.k8s.io/v1" (eq $kind "ServiceAccount") }}
kind: {{ $kind }}
metadata:
  {{- include "stator.metadata" $ | nindent 2 }}
  {{- with $.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- if eq $kind "Role" }}
rules:
  {{- toYaml $.rules | nindent 2 }}
{{- else if eq $kind "RoleBinding" }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ $.root.Release.Namespace | quote }}}
{{- end }}
{{- end }}
{{- end -}}

{{/* Makes an object a hook for both Helm and Argo CD. Takes events (Helm's), phase (Argo CD's) and weight. */}}
{{- define "stator.hookAnnotations" -}}
helm.sh/hook: {{ .events }}
helm.sh/hook-weight: {{ .weight | quote }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
argocd.argoproj.io/hook: {{ .phase }}
argocd.argoproj.io/sync-wave: {{ .weight | quote }}
argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
{{- end -}}

{{/* A Job that runs "stator kubernetes NAME". Takes root, name, events, phase, weight, account (a suffix), role, args, and optionally command. */}}
{{- define "stator.hookJob" -}}
{{- $account := printf "%s-%s" (include "stator.name" .root) .account -}}
{{- $pod := dict "root" .root "name" .name "component" "hook" "role" .role "values" .root.Values.admin "account" $account
  "labels" (dict "stator-hook" .name) -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "stator.metadata" $pod | nindent 2 }}
  annotations:
    {{- include "stator.hookAnnotations" . | nindent 4 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- /* An evicted or killed pod is replaced. An error that the command reports is final. */}}
  backoffLimit: 6
  podFailurePolicy:
    rules:
      - {action: FailJob, onExitCodes: {containerName: stator, operator: In, values: [1, 2]}}
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      {{- include "stator.podMetadata" $pod | nindent 6 }}
    spec:
      {{- include "stator.podSpec" $pod | nindent 6 }}
      restartPolicy: Never
      containers:
        - {{ include "stator.container" $pod | indent 10 | trim }}
          {{- with .command }}
          command: {{ toJson . }}
          {{- end }}
          args: {{ concat (list "kubernetes" .name (printf "--release=%s" .root.Release.Name)) .args | toJson }}
{{- end -}}
