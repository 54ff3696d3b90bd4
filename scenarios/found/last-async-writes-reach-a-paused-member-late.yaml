# A successor begins lww without the last async writes of the old primary, and is paused. The old primary
# returns.
#
# Source: a random search.
#
# Shows: The third member has these writes, while the paused one still answers with the values before them.
#
# Must hold: The data model accepts that answer.

scenario: last async writes reach a paused member late
version: 1
source: a random search
shows: members get the last async writes one after the other
holds: the judge raises no false alarm
seed: 1174
run: 21265ms

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  shards: {a: n1 n2 n3, b: n4 n5 n6 n7}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, max-voters: 7, coordination: raft}

network:
  default: latency 10ms

workload:
  - a: clients 2 asks any member shared rate 20/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 9265ms

timeline:
  - 300ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n4
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1516ms: cut n1 -> n2 for 2356ms
  - 1530ms: cut n1 -> n3 for 1645ms
  - 1624ms: power off n1 restart after 907ms
  - 2466ms: pause primary of shard a for 3680ms

settle:
  at: 9065ms

always:
  - the data model explains every answer and the final data
  - no deleted key returns

eventually:
  - within 10s of settle: all slots served

finally:
  - replicas converge
  - every lost write is in the ledger
  - no increment is applied twice
