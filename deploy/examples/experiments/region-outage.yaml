# Cuts the link between the regions of a global table, then kills a region with its unreplicated writes.
name: Region outage
cluster:
  regions: [us-east-1, eu-west-1]
load:
  bench: put --conns 16 --rate 100 --warmup 3 --seconds 25
timeline:
  - {at: 2s, disconnect: regions, for: 6s}
  - {at: 5s, kill: region us-east-1}
expect:
  lost: 0
  failed: 0
  longest-gap: 10s
