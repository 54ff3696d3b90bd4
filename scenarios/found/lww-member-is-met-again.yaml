# A member of lww is forgotten, and an operator admits it again during its ban.
#
# Source: a trial on real nodes.
#
# Shows: the member applies its own FORGET only now, when it catches up with the Raft log.
#
# Must hold: the member accepts writes again, and serves the shard when the primary dies.

scenario: lww member is met again
version: 1
source: a trial on real nodes
shows: a forgotten member is admitted during its ban
holds: it accepts writes again
seed: 1..10
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 1s
    replication: lww
    coordination: raft

timeline:
  - 1s: expect n1 answers SET b 1 -> OK
  - 2s: forget n2 on n1
  - 4s: meet n2 via n1
  - 7s: expect n2 answers INCR b -> 2
  - 8s: kill n1
  - 11s: expect n2 answers GET b -> 2

always:
  - the data model explains every answer and the final data
