# An operator takes a slot of a shard that is cut off. Its only node restarts before it hears of
# that.
#
# Source: the hunt, shrunk.
#
# Shows: the node listed only the keys that it had written since its start, and dropped the others
# in silence.
#
# Must hold: the ledger lists all keys of the slot.

scenario: taken slot after a restart
version: 1
source: the hunt, shrunk
shows: a restarted primary loses a slot
holds: all its keys are listed
seed: 1..200
run: 40s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    coordination: raft
    replica-validity: 60s
    rank-delay: 0ms

workload:
  - fading: clients 1 rate 10/s keys unique preload 200 only slots 5463..5526 until 4s

timeline:
  - 0s: isolate n1
  - 2s: admin n2 CLUSTER SETSLOT 5464 NODE n2
  - 2s: stop n1 gracefully restart after 0s

settle:
  at: 10s

finally:
  - every lost write is in the ledger
