# Two members of lww return empty behind a cut, and serve their shard as a new one.
#
# Source: orrery hunt.
#
# Shows: They run async for a moment, in which a client finds a key missing. Then n3 brings the old
# data back.
#
# Must hold: The model stops judging that key, as it does the keys that nobody has read in between.

scenario: old member returns to a new lww shard
version: 1
source: orrery hunt
shows: old data that merges into a shard that began anew
holds: the model accepts it
seed: 2284100
run: 10s

cluster:
  nodes: n1..n3 n5
  shards: {a: n1..n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    reads-when-down: yes
    heartbeat: 50ms
    slow-threshold: 0ms
    slow-window: 500ms
    slow-return: 3s
    lww-compare-every: 0s
    lww-absent-max: 1s
  spares: n5

network:
  default: latency lognormal 500us p99 3ms

disk:
  default: sync exp 10ms

workload:
  - mixed: clients 1 rate 30/s keys unique
  - sites: clients 6 asks any member rate 60/s keys uniform 10 mix strings 3 hashes 2 counters 2 expiries 3 until 4.1s

timeline:
  - 0s:   partition n1 | n3
  - 1.5s: kill n1 losing id restart after 600ms
  - 1.8s: isolate n3 for 1s
  - 1.8s: kill n2 losing id restart after 0s

always:
  - the data model explains every answer and the final data
