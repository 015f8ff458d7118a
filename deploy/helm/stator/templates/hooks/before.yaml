{{- /* The hooks that run before Helm changes anything. Their permissions are deleted when they have succeeded. */ -}}
{{- $name := include "stator.name" . }}
{{- $generate := and .Values.security.enabled .Values.security.generate }}
{{- $rules := list
  (dict "apiGroups" (list "") "resources" (list "configmaps" "pods" "persistentvolumeclaims") "verbs" (list "list"))
  (dict "apiGroups" (list "apps") "resources" (list "deployments" "statefulsets") "verbs" (list "list")) }}
{{- if $generate }}
{{- $secrets := list }}
{{- range list "ca" "control-plane" "storage-node" "router" "admin" "monitor" }}
{{- $secrets = append $secrets (printf "%s-%s" $name .) }}
{{- end }}
{{- $rules = append $rules (dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "create")) }}
{{- $rules = append $rules (dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "get" "patch") "resourceNames" $secrets) }}
{{- end }}
{{- $events := ternary "pre-install,pre-upgrade,pre-rollback" "pre-upgrade,pre-rollback" $generate }}
{{- $hook := include "stator.hookAnnotations" (dict "events" $events "phase" "PreSync" "weight" 0) | fromYaml }}
{{- include "stator.account" (dict "root" . "name" "prepare" "rules" $rules "annotations" $hook "labels" (dict "stator-hook" "check")) }}

{{- $sets := dict (printf "%s-control-plane" $name) (merge (dict "replicas" 3) .Values.controlPlane.volume) }}
{{- range $zone := include "stator.zones" . | fromJsonArray }}
{{- $set := merge (dict "zone" $zone "replicas" (int $.Values.storage.nodesPerZone)) $.Values.storage.volume }}
{{- $_ := set $sets (printf "%s-storage-%s" $name (include "stator.zoneName" $zone)) $set }}
{{- end }}
{{- $wanted := dict "values" (include "stator.permanentValues" . | fromJson) "statefulSets" $sets }}
{{- /* image.tag can name a release before 0.5.0, which lacks the command. */}}
{{- $script := `stator "$@" && exit; code=$?; help=$(stator kubernetes --help) && ! grep -q '^ *check ' <<<"$help" || exit $code; echo 'This image cannot check upgrades.'` }}
---
{{ include "stator.hookJob" (dict "root" . "name" "check" "events" "pre-upgrade,pre-rollback" "phase" "PreSync" "weight" 1 "account" "prepare" "role" ""
  "command" (list "bash" "-c" (replace "$" "$$" $script) "bash") "args" (list (printf "--wanted=%s" (toJson $wanted)))) }}

{{- if $generate }}
{{- $hosts := list $name (printf "%s.%s" $name .Release.Namespace) (printf "%s.%s.svc" $name .Release.Namespace)
  (printf "%s.%s" $name (include "stator.domain" .)) (printf "%s-routers.%s" $name (include "stator.domain" .)) }}
{{- $hosts = concat $hosts .Values.security.hosts .Values.router.ingress.hosts }}
---
{{ include "stator.hookJob" (dict "root" . "name" "secrets" "events" "pre-install,pre-upgrade" "phase" "PreSync" "weight" 2 "account" "prepare" "role" ""
  "args" (list (printf "--prefix=%s" $name) (printf "--host=%s" (join "," $hosts)))) }}
{{- end }}
---
{{ include "stator.hookJob" (dict "root" . "name" "scale-in" "events" "pre-upgrade,pre-rollback" "phase" "PreSync" "weight" 3 "account" "prepare" "role" "admin"
  "args" (list (printf "--keep=%s" (include "stator.storagePods" . | fromJsonArray | join ",")))) }}
