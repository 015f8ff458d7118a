# Stator in one pod, for development and CI: kubectl apply -f deploy/kubernetes/stator-local.yaml
# It accepts any credentials, and its data ends with the pod. See docs/operate/deploy/kubernetes.md.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: stator-local
  labels:
    app.kubernetes.io/name: stator-local
spec:
  replicas: 1
  # Two pods would be two separate databases behind one Service.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: stator-local
  template:
    metadata:
      labels:
        app.kubernetes.io/name: stator-local
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: stator
          image: stator:0.6.0
          args: [local, --host=0.0.0.0, --insecure]
          ports:
            - {name: api, containerPort: 8000}
          # There is no liveness probe, because the server exits when its own liveness check fails.
          readinessProbe:
            httpGet: {path: /ready, port: api}
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: data, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: v1
kind: Service
metadata:
  name: stator-local
  labels:
    app.kubernetes.io/name: stator-local
spec:
  selector:
    app.kubernetes.io/name: stator-local
  ports:
    - {name: http, port: 8000, targetPort: api}
---
# Only pods of this namespace may connect.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: stator-local
  labels:
    app.kubernetes.io/name: stator-local
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: stator-local
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8000}]
      from: [{podSelector: {}}]
