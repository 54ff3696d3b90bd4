# A taken slot is given back to an lww shard while a member is cut off. The primary is then forgotten.
#
# Source: a directed trial.
#
# Shows: the member brought back a key that was deleted at the other owner, and no ledger listed it.
#
# Must hold: the slot returns only when no member has its old keys.

scenario: taken slot returns to a lost lww primary
version: 1
source: a directed trial
shows: the member brought back a key that was deleted at the other owner
holds: the slot returns only when no member has its old keys
seed: 1..2
run: 29s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: power off n1 n4 restart after 8s
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 9s: partition n1 | n4 for 11s
  - 13s: expect n2 answers DEL b
  - 14s: admin n2 CLUSTER DELSLOTS 3300
  - 15s: admin n1 CLUSTER ADDSLOTS 3300
  - 17s: kill n1
  - 21s: admin n4 CLUSTER FORGET n1
  - 25s: admin n4 CLUSTER ADDSLOTS 3300
  - 28s: expect n4 answers GET b -> nil
always:
  - at most one node serves writes of a slot
