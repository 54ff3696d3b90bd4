# A primary is cut off. Before it notices, its operator has it forget its replica, which the others
# elect a moment later.
#
# Shows: the tombstone spread after the heal. The elected node was refused by all, and its shard had no
# owner for good: nobody else has its slots.
#
# Must hold: a node that was elected after the state that the operator saw refutes the tombstone. It
# stays a member, and serves again soon after the heal.

scenario: the elected replica was forgotten
version: 1
shows: a primary behind a cut forgets the replica that the majority elects
holds: a tombstone says nothing of a node that was elected after it
seed: 1..200
run: 25s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  voters: all
  settings: {node-timeout: 1s}

workload:
  - kv: clients 2  rate 20/s  keys unique  mix set 1  timeout 500ms  until 22s

timeline:
  - 3s: partition n1 | n2 n3      as cut
  - 3100ms: forget n2 on n1       # before it notices that it is alone
  - 6s: restart n2                # it still knows that it was elected
  - 9s: heal all

always:
  - at most one node serves writes of a slot
  - at most one winner per epoch

eventually:
  - within 4s of cut: slots of shard a served
  - at 13s: slots of shard a served
  - at 24s: slots of shard a served

naive:
  - plant winners-forgotten fails: "at 13s: slots of shard a served"
