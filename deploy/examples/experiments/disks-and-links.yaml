# Gives a partition's leader a faulty disk, then a faulty network. No process stops.
name: Faulty disks and links
load:
  bench: mix --mix get=50,update=50 --keys 1000 --rate 100 --warmup 3 --seconds 36
timeline:
  - {at: 2s, stall-disk: leader, for: 8s}
  - {at: 13s, slow-disk: leader, delay: 200ms, for: 4s}
  - {at: 19s, cut-link: leader, for: 6s}
  - {at: 30s, slow-link: leader, to: r1, delay: 200ms, for: 4s}
expect:
  lost: 0
  stale: 0
  failed: 0
  longest-gap: 7s
