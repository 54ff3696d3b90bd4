# A shard takes a slot from an absent one, is set to lww, and is told to give the slot up.
#
# Source: a directed trial.
#
# Shows: the first owner serves a key that was deleted meanwhile.
#
# Must hold: the change to lww waits for the first owner.

scenario: taken slot and a change to lww
version: 1
source: a directed trial
shows: the first owner serves a key that was deleted meanwhile
holds: the change to lww waits for the first owner
seed: 1..10
run: 21s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers MSET b old {b}d old
  - 2s: kill n1 restart after 8s
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 7s: admin n2 CONFIG SET active-replica yes
  - 8s: expect n2 answers SET b new, DEL {b}d
  - 9s: admin n2 CLUSTER DELSLOTS 3300
  - 16s: admin n1 CLUSTER ADDSLOTS 3300
  - 20s: expect owner of slot 3300 answers GET {b}d -> nil
