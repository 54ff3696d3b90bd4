# A taken slot returns to an lww shard. One member lacks the deletes of its old keys.
#
# Source: a directed trial.
#
# Shows: that member serves a deleted key.
#
# Must hold: the slot returns only when that member has caught up.

scenario: taken slot returns to a cut lww member
version: 1
source: a directed trial
shows: that member serves a deleted key
holds: the slot returns only when that member has caught up
seed: 1..10
run: 25s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, coordination: raft}
timeline:
  - 1s: expect n1 answers MSET b old {b}d old
  - 2s: power off n1 n4 restart after 8s
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 9s: partition n1 | n4 for 11s
  - 13s: expect n2 answers SET b new, DEL {b}d
  - 14s: admin n2 CLUSTER DELSLOTS 3300
  - 15s: expect n1 answers CLUSTER ADDSLOTS 3300 -> TRYAGAIN
  - 22s: admin n1 CLUSTER ADDSLOTS 3300
  - 24s: expect n4 answers GET {b}d -> nil
