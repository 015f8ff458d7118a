# Kills a storage node, a router and a control plane member at once.
name: Zone outage
cluster:
  control-planes: 3
load:
  bench: put --partitions 3 --rate 200 --warmup 3 --seconds 25
timeline:
  - {at: 3s, kill: zone A, for: 6s}
expect:
  lost: 0
  failed: 0
  longest-gap: 10s
