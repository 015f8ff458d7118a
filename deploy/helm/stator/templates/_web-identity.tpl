{{/*
Returns what a router needs to read the keys of service account tokens from the API server: arg, volume and volumeMount.
Takes security.webIdentity. Kubernetes lets every service account read these keys, so the chart needs no role.
*/}}
{{- define "stator.webIdentity" -}}
arg: {{ printf "--web-identity=issuer=%s,audience=%s,keys=https://kubernetes.default.svc/openid/v1/jwks,ca-file=/web-identity/ca.crt,token-file=/web-identity/token" .issuer (.audience | default "stator") | quote }}
volumeMount: {name: web-identity, mountPath: /web-identity, readOnly: true}
volume:
  name: web-identity
  projected:
    defaultMode: 288 # 0440: readable through fsGroup
    sources:
      - serviceAccountToken: {path: token, expirationSeconds: 3600}
      - configMap:
          name: kube-root-ca.crt
          items: [{key: ca.crt, path: ca.crt}]
{{- end -}}
