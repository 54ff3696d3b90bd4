# An expiry with a stamp from the future beats a later one, and then gets an earlier stamp.
#
# Source: the hunt.
#
# Shows: that member had dropped the later expiry, and kept a counter that had expired on the
# others.
#
# Must hold: it compares after it has given new stamps, and all members become equal.

scenario: lww restamped expiry loses after all
version: 1
source: the hunt
shows: a new stamp is older than a write that the old one has beaten
holds: the members converge without a comparison in the background
seed: 1227181..1227380
run: 50s
cluster:
  nodes: n1..n5
  shards: {a: n1..n3, b: n4 n5}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    coordination: raft
    lww-compare-every: 0s
workload:
  - mixed: clients 4 rate 60/s keys uniform 6 mix hashes 2 expiries 1 until 13s
timeline:
  - 3.8s:  power off n2 restart after 2.2s
  - 5s:    clock n2 wall jump -1667s for 3s
  - 5.56s: pause shard a for 4.32s
  - 7s:    power off n2 restart after 3s
  - 11s:   kill n2
settle:
  at: 12s
finally:
  - replicas converge
