# A secure cluster on one Kubernetes node, such as kind or minikube. It requests 4.9 GiB of memory.
placement: none
# Shortens starts and rollouts. Where DNS caches for longer, as in kind, a rollout can then delay requests.
dnsCacheSeconds: 5
settings:
  # Nine servers that start on a few cores can miss the default of one second.
  election-timeout-ms: 3000
controlPlane:
  memory: 512Mi
  cpu: 50m
  volume:
    size: 1Gi
storage:
  memory: 608Mi
  cpu: 100m
  volume:
    size: 4Gi
  settings:
    min-free-disk-bytes: 256MiB
router:
  memory: 480Mi
  cpu: 50m
  shutdownDelaySeconds: 3
admin:
  memory: 256Mi
rollout:
  pauseSeconds: 5
