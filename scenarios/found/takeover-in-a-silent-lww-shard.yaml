# A node moves to an lww shard whose members are all silent, and is forced to take over.
#
# Source: orrery hunt.
#
# Shows: the node has no status of a mate, and would serve as an async primary.
#
# Must hold: it begins lww alone, so its writes merge when the members return.

scenario: takeover in a silent lww shard
version: 1
source: orrery hunt
shows: a node from another shard takes over an lww shard
holds: no write is lost
seed: 1560439
run: 10s

cluster:
  nodes: n1..n9
  shards: {a: n1..n3, b: n4..n6, c: n7..n9}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    max-voters: 4
    process-evidence: no
    process-grace: 1s
    failover: no
    lww-compare-every: 3s
    coordination: raft

network:
  default: latency normal 5ms 1ms

workload:
  - carts: clients 2 asks any member tokens think 200ms keys uniform 10 mix set 1 get 2

timeline:
  - 1.5s:  partition n1 n3 n5 | n2 n4 n6 n7 for 1.26s
  - 1.5s:  failover n8 takeover
  - 1.6s:  kill n7 restart after 3.4s
  - 1.6s:  kill n8 restart after 2.8s
  - 1.6s:  kill n9 restart after 3.4s
  - 3s:    isolate shard c for 2.04s
  - 3.6s:  failover n2 takeover
  - 3.62s: admin n1 CLUSTER REPLICATE n8
  - 4.56s: failover n1 takeover

always:
  - the data model explains every answer and the final data
