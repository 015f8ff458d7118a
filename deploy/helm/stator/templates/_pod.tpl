{{/*
The parts that all pods share. These templates take a dict with:
  root, component, zone (optional)
  values  the role's section of the values
  role    the security role whose Secret is mounted, or empty

"helm upgrade --reuse-values" ignores the defaults in values.yaml, so a value that an earlier chart lacks can be absent.
*/}}

{{/* Has no version label, so that a new chart version restarts only the pods that it changes. */}}
{{- define "stator.podMetadata" -}}
labels:
  {{- merge (include "stator.selector" . | fromYaml) (.values.podLabels | default dict) | toYaml | nindent 2 }}
{{- /* Without this annotation, the Cluster Autoscaler never removes a node whose pods have an emptyDir on disk. */}}
{{- $scratch := dict "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" (ternary "tmp,data" "tmp" (not (empty .scratchData))) }}
annotations:
  {{- mergeOverwrite $scratch (.values.podAnnotations | default dict) | toYaml | nindent 2 }}
{{- end -}}

{{/* Returns the name of a role's service account. It is empty for the namespace's default account. */}}
{{- define "stator.serviceAccountName" -}}
{{- with .values.serviceAccount -}}
{{- .name | default (ternary (printf "%s-%s" (include "stator.name" $.root) $.component) "" (not (empty .create))) -}}
{{- end -}}
{{- end -}}

{{/* Also takes account (a service account with API rights, which replaces the role's) and scratchData. */}}
{{- define "stator.podSpec" -}}
{{- $all := .root.Values -}}
enableServiceLinks: false
automountServiceAccountToken: {{ not (empty (or .account (.values.serviceAccount | default dict).automountToken)) }}
{{- with .account | default (include "stator.serviceAccountName" .) }}
serviceAccountName: {{ . | quote }}
{{- /* The API server copies the name to this alias. Unless Helm also removes the alias, a rollback keeps the deleted account. */}}
serviceAccount: {{ . | quote }}
{{- end }}
securityContext:
  {{- ternary (omit $all.podSecurityContext "runAsUser" "runAsGroup" "fsGroup") $all.podSecurityContext (not (empty $all.openShift)) | toYaml | nindent 2 }}
{{- with $all.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- $nodes := deepCopy (.values.nodeSelector | default dict) }}
{{- if and .zone (eq $all.placement "zones") }}
{{- $_ := set $nodes $all.zoneLabel .zone }}
{{- end }}
{{- with $nodes }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.priorityClassName | default $all.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
volumes:
  - name: tmp
    {{- /* Keys pass through the hook's /tmp, so it is kept off the disk. */}}
    emptyDir: {{ ternary "{medium: Memory}" "{}" (not (empty .account)) }}
  {{- if .scratchData }}
  - name: data
    emptyDir: {}
  {{- end }}
  {{- if and .role $all.security.enabled }}
  {{- include "stator.securityVolume" . | nindent 2 }}
  {{- end }}
  {{- with include "stator.objectStoreVolumes" . }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- with .values.volumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* The containers of a long-running pod. Takes values, and stator (the text of the first container). */}}
{{- define "stator.containers" -}}
{{- with .values.initContainers -}}
initContainers:
  {{- toYaml . | nindent 2 }}
{{ end -}}
containers:
  - {{ .stator | indent 4 | trim }}
  {{- with .values.sidecars }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{- define "stator.securityVolume" -}}
{{- $all := .root.Values -}}
- name: security
  projected:
    defaultMode: 288 # 0440: readable through fsGroup
    sources:
      - secret:
          name: {{ include "stator.secretName" . | quote }}
      {{- with $all.security.keysSecret }}
      - secret:
          name: {{ . | quote }}
          items:
            {{- range get (dict "router" (list "master.key" "admin.bootstrap") "admin" (list "credentials")) $.role | default (list "master.key") }}
            - {key: {{ . }}, path: {{ . }}}
            {{- end }}
      {{- end }}
      {{- if and (eq .role "router") $all.router.apiCertificateSecret }}
      - secret:
          name: {{ $all.router.apiCertificateSecret | quote }}
          items:
            - {key: tls.crt, path: api.crt}
            - {key: tls.key, path: api.key}
      {{- end }}
{{- end -}}

{{/* The container without its command. Also takes server (true or false). */}}
{{- define "stator.container" -}}
{{- $all := .root.Values -}}
{{- $secure := and .role $all.security.enabled -}}
name: stator
image: {{ printf "%s:%s" $all.image.repository ($all.image.tag | default .root.Chart.AppVersion) | quote }}
imagePullPolicy: {{ $all.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
{{- if not .server }}
workingDir: /tmp
{{- end }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
resources:
  requests:
    cpu: {{ .values.cpu | quote }}
    memory: {{ .values.memory }}
  limits:
    memory: {{ .values.memory }}
    {{- with .values.cpuLimit }}
    cpu: {{ . | quote }}
    {{- end }}
env:
  - name: POD_NAME
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  - name: POD_IP
    valueFrom: {fieldRef: {fieldPath: status.podIP}}
  {{- if $secure }}
  - {name: STATOR_SECURITY_DIR, value: /security}
  {{- end }}
  {{- if .server }}
  {{- if ne .component "control-plane" }}
  {{- range $key := ternary (list "account" "region") (list "region") (eq .component "router") }}
  - name: INSTALLED_{{ upper $key }}
    valueFrom: {configMapKeyRef: {name: {{ include "stator.name" $.root }}-permanent-values, key: {{ $key }}}}
  {{- end }}
  {{- end }}
  {{- /* A variable, because the image of an earlier release would reject the flag. Kubernetes allows a request of 0. */}}
  {{- if regexMatch "[1-9]" (toString .values.cpu) }}
  - {name: STATOR_CPU, value: {{ .values.cpu | quote }}}
  {{- end }}
  {{- if not (or $secure (eq .component "router")) }}
  {{- /* A variable for the same reason. */}}
  - {name: STATOR_INSECURE, value: "true"}
  {{- end }}
  {{- if eq .component "control-plane" }}
  {{- /* A variable for the same reason. */}}
  - {name: STATOR_AUTO_REJOIN, value: "true"}
  {{- end }}
  {{- if and (eq .component "control-plane") (contains "balancer.leader-zone" (toJson .values.settings)) }}
  {{- /* The members share a StatefulSet, so only a pod's label has its zone. */}}
  - name: STATOR_AZ
    valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ .root.Values.zoneLabel }}']"}}
  {{- end }}
  {{- else }}
  - {name: STATOR_CONTROL_PLANE, value: {{ include "stator.controlPlane" .root | quote }}}
  - {name: AWS_ENDPOINT_URL, value: "{{ include "stator.apiScheme" .root }}://{{ include "stator.apiAddress" .root }}"}
  - {name: AWS_REGION, value: {{ $all.region | quote }}}
  - {name: AWS_EC2_METADATA_DISABLED, value: "true"}
  {{- end }}
  {{- with .values.env }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  {{- if .server }}
  - {name: data, mountPath: /data}
  {{- end }}
  {{- if $secure }}
  - {name: security, mountPath: /security, readOnly: true}
  {{- end }}
  {{- with include "stator.objectStoreMounts" . }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- with .values.volumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}
