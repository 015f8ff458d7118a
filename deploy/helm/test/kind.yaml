# A kind cluster for the chart's tests: three zones for Stator, and a fourth for its clients.
apiVersion: kind.x-k8s.io/v1alpha4
kind: Cluster
nodes:
  - role: control-plane
  - role: worker
    labels: {topology.kubernetes.io/zone: zone-1}
    extraMounts: [{hostPath: /tmp/stator-shared, containerPath: /mnt}]
  - role: worker
    labels: {topology.kubernetes.io/zone: zone-2}
    extraMounts: [{hostPath: /tmp/stator-shared, containerPath: /mnt}]
  - role: worker
    labels: {topology.kubernetes.io/zone: zone-3}
    extraMounts: [{hostPath: /tmp/stator-shared, containerPath: /mnt}]
  - role: worker
    labels: {topology.kubernetes.io/zone: zone-4}
