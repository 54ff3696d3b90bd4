# A value of 2 MB that was written under lww moves with MIGRATE, on a link of 2 Mbit.
#
# Source: a directed trial.
#
# Shows: the value travels as one message that outlasts the timeout, and the move never ends.
#
# Must hold: the value moves in pieces.

scenario: former lww value moves key by key
version: 1
source: a directed trial
shows: the value travels as one message that outlasts the timeout, and the move never ends
holds: the value moves in pieces
seed: 1
run: 61s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4, c: n5}
  settings: {coordination: raft, node-timeout: 2s, active-replica: yes}
timeline:
  - 3s: expect n1 answers SET {b}0 a, SETRANGE {b}0 1999999 x
  - 5s: admin n1 n2 n3 n4 CONFIG SET active-replica no
  - 14s: bandwidth n1 <-> n3 2Mbit
  - 15s: migrate slots 3300 from n1 to n3
  - 60s: expect n3 n4 answer READONLY, GETRANGE {b}0 0 0 -> a
  - 60s: expect n3 n4 answer READONLY, GETRANGE {b}0 1999999 -1 -> x
