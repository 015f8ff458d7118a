{{- $pod := dict "root" . "name" "test" "component" "test" "role" "admin" "values" (omit .Values.admin "serviceAccount") -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "stator.name" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  {{- $metadata := include "stator.podMetadata" $pod | fromYaml }}
  {{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
  {{- merge (dict "annotations" $hook) $metadata | toYaml | nindent 2 }}
spec:
  {{- include "stator.podSpec" $pod | nindent 2 }}
  restartPolicy: Never
  containers:
    - {{ include "stator.container" $pod | indent 6 | trim }}
      command:
        - bash
        - -ec
        - |
          # Without --wait, Helm does not wait for the routers.
          until stator cluster status >/tmp/status 2>&1; do
            ((SECONDS < 120)) || { cat /tmp/status; exit 1; }
            sleep 2
          done
          cat /tmp/status
          {{- if not .Values.router.apiCertificateSecret }}
          # This error shows that a router has accepted the request and its signature.
          reply=$(stator sql -e 'SELECT * FROM "helm-test.absent"' 2>&1) || true
          [[ $reply = *ResourceNotFoundException* ]] || { echo "$reply"; exit 1; }
          echo "The API answers at $AWS_ENDPOINT_URL."
          {{- end }}
