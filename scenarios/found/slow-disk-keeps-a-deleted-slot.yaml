# A slot changes its shard by DELSLOTS and ADDSLOTS. An lww member of the old shard, whose disk is slow, restarts behind a cut.
#
# Source: a directed trial.
#
# Shows: it has confirmed the change without storing it, and serves the slot again.
#
# Must hold: the new owner waits until that member has stored the change.

scenario: slow disk keeps a deleted slot
version: 1
source: a directed trial
shows: it has confirmed the change without storing it, and serves the slot again
holds: the new owner waits until that member has stored the change
seed: 1
run: 26s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {replication: lww, coordination: raft, node-timeout: 3s, appendfsync: always}
timeline:
  - 9.9s: disk slow n1 sync 900ms for 2s
  - 10s: admin n1 CLUSTER DELSLOTS 3300
  - 10.1s: admin n3 CLUSTER ADDSLOTS 3300
  - 10.5s: isolate n1 for 4s
  - 10.5s: power off n1 restart after 100ms
  - 25s: expect n3 answers SET b 1 -> OK
always:
  - at most one node serves writes of a slot
