# The target of a move in a cache dies. Its shard gets the slot, and loses it again.
#
# Source: a variation of a run of the hunt.
#
# Shows: the target learns only the last owner, which is its source again.
#
# Must hold: it closes the import, and drops the stale keys.

scenario: cache slot comes and goes
version: 1
source: a variation of a run of the hunt
shows: a target misses its own ownership
holds: no stale key stays
seed: 1..4
run: 15s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: cache, voters: all, coordination: raft}

workload:
  - kv: clients 1 rate 10/s keys unique only slots 2..2 mix set 1 from 1.5s until 2s

timeline:
  - 1s:   admin n3 CLUSTER SETSLOT 2 IMPORTING n1
  - 1.1s: admin n1 CLUSTER SETSLOT 2 MIGRATING n3
  - 2.5s: kill n3 restart after 5s
  - 2.5s: admin n1 CLUSTER SETSLOT 2 NODE n3

finally:
  - all slots served
  - no key is outside its shard
