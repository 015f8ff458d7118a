{{- /* Rules that values.schema.json cannot express, or not with a useful message. This file renders nothing. */ -}}
{{- $values := .Values -}}
{{- $name := include "stator.name" . -}}

{{- if and (eq $values.placement "zones") (not $values.zones) -}}
{{- fail (printf "Name your zones, as in --set 'zones={eu-west-1a,eu-west-1b,eu-west-1c}'; 'kubectl get nodes -L %s' lists them. For nodes without zones, use --set placement=hosts. For one node, use --values values-trial.yaml." $values.zoneLabel) -}}
{{- end -}}
{{- if and $values.zones (lt (len $values.zones) 3) -}}
{{- fail "zones needs at least three entries. With fewer zones, leave it empty and use --set placement=hosts." -}}
{{- end -}}

{{- if not (regexMatch "^[a-z][a-z0-9-]*$" $name) -}}
{{- fail (printf "%s cannot name a Service. Set fullnameOverride to a name that starts with a letter and has no dots." $name) -}}
{{- end -}}
{{- $sets := list (printf "%s-control-plane" $name) -}}
{{- range include "stator.zones" . | fromJsonArray -}}
{{- $sets = append $sets (printf "%s-storage-%s" $name (include "stator.zoneName" .)) -}}
{{- end -}}
{{- if ne (len $sets) (len (uniq $sets)) -}}
{{- fail "Two zones differ only in case or punctuation, so their pods would have the same names. Use another zoneLabel." -}}
{{- end -}}
{{- range $sets -}}
{{- if gt (len .) 52 -}}
{{- fail (printf "The StatefulSet name %s is longer than 52 characters. Set a shorter fullnameOverride." .) -}}
{{- end -}}
{{- end -}}

{{- $owned := splitList " " "data host bind port service-port raft-port metrics-port memory security-dir insecure plain-http id members join rejoin await-restore control-plane az region account object-store shutdown-delay advertised-endpoint region-port region-address dax-port dax-advertised-endpoint" -}}
{{- range $role, $minimum := dict "controlPlane" 342 "storage" 512 "router" 427 -}}
{{- $own := get $values $role -}}
{{- if lt (include "stator.mebibytes" $own.memory | atoi) $minimum -}}
{{- fail (printf "%s.memory must be at least %dMi." $role $minimum) -}}
{{- end -}}
{{- range keys $values.settings $own.settings -}}
{{- if has . $owned -}}
{{- fail (printf "The chart sets '%s' itself. Remove it from settings, and see values.yaml for the value that controls it." .) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- with $values.objectStore -}}
{{- if and .url .volumeClaim -}}
{{- fail "Set only one of objectStore.url and objectStore.volumeClaim." -}}
{{- end -}}
{{- if and (not .url) (or .endpoint .credentials .credentialsSecret .caConfigMap) -}}
{{- fail "objectStore.endpoint, credentials, credentialsSecret and caConfigMap need objectStore.url." -}}
{{- end -}}
{{- if and .credentials .credentialsSecret -}}
{{- fail "Set only one of objectStore.credentials and objectStore.credentialsSecret." -}}
{{- end -}}
{{- end -}}

{{- with ($values.volumeReplacer | default dict).nodeLabel -}}
{{- if or (regexMatch "/(zone|region)$" .) (and (eq . $values.zoneLabel) (ne . "kubernetes.io/hostname")) -}}
{{- fail "volumeReplacer.nodeLabel must identify one machine. A volume that is tied to a zone outlives its machines, and must not be deleted." -}}
{{- end -}}
{{- end -}}

{{- with $values.security -}}
{{- if and (.webIdentity | default dict).issuer (not .enabled) -}}
{{- fail "security.webIdentity needs security.enabled=true." -}}
{{- end -}}
{{- if and .enabled .generate (or .keysSecret (compact (values .secrets))) -}}
{{- fail "security.secrets and security.keysSecret name Secrets that you supply. Also set security.generate=false." -}}
{{- end -}}
{{- end -}}
{{- with $values.router -}}
{{- if and .apiCertificateSecret (eq (include "stator.apiScheme" $) "http") -}}
{{- fail "router.apiCertificateSecret needs security.enabled=true and router.plainHttp=false." -}}
{{- end -}}
{{- if and .ingress.enabled (not .ingress.hosts) -}}
{{- fail "router.ingress.enabled needs router.ingress.hosts." -}}
{{- end -}}
{{- if gt (int .autoscaling.minPerZone) (int .autoscaling.maxPerZone) -}}
{{- fail "router.autoscaling.minPerZone must not exceed maxPerZone." -}}
{{- end -}}
{{- if and (not $values.security.enabled) (or .ingress.enabled (ne .service.type "ClusterIP")) (not (and $values.networkPolicy.enabled $values.networkPolicy.clients)) -}}
{{- fail "Without security, every client can read and write all data. To expose the API anyway, list its sources in networkPolicy.clients, and for a load balancer also in router.service.loadBalancerSourceRanges." -}}
{{- end -}}
{{- end -}}
