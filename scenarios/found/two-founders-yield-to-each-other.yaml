# A founder loses its disk during a switch to Raft. CLUSTER BOOTSTRAP then goes to it and to another
# primary at once.
#
# Source: a directed search.
#
# Shows: The other primary yields, and its attempt goes on as that of a survivor, to which the first one
# would yield, too.
#
# Must hold: One of them keeps the permission, and founds the log.

scenario: two founders yield to each other
version: 1
source: a directed search
shows: two nodes get CLUSTER BOOTSTRAP at once
holds: one of them founds the log
seed: 2563
run: 16s

cluster:
  nodes: n1..n7
  shards: {a: n1 n2 n3, b: n4 n5, c: n6}
  spares: n7
  settings: {node-timeout: 500ms, appendfsync: no, coordination: epoch-vote, replication: async}

network:
  default: latency normal 20ms 1ms

disk:
  default: sync exp 20ms

settle:
  at: 6s

timeline:
  - 1000ms: restart any with coordination=raft bootstrap=manual
  - 1162ms: power off n1 losing disk restart after 900ms
  - 1102ms: cut n1 -> n4 for 1500ms
  - 1225ms: cut outbound of n6 for 100ms
  - 7s: admin n1 n4 CLUSTER BOOTSTRAP

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

finally:
  - all slots served
  - all views agree
