# A primary restarts with another `voters` behind a cut, and has a successor meanwhile.
#
# Source: the hunt, shrunk.
#
# Shows: the successor answers its probes before the claim of the new epoch arrives.
#
# Must hold: the old primary does not end its wait while a member of its shard knows a later epoch.

scenario: new voters and a late claim
version: 1
source: the hunt, shrunk
shows: a primary with a new setting hears its successor before the claim
holds: one node serves the slot
seed: 1..10
run: 10s

cluster:
  nodes: n1..n5
  shards: {a: n1..n3, b: n4 n5}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    lww-clock-ahead: 100ms
    lww-absent-max: 1s
    voters: all

workload:
  - kv: clients 1 rate 15/s keys unique only slots 8192..8192 mix set 1 get 1

timeline:
  - 2s: partition n1 n4 | n2 n3 n5 for 1.61s
  - 2s: restart n1 n4 with voters=primaries

always:
  - at most one node serves writes of a slot
