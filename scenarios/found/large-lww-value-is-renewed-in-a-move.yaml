# A value of 2 MB gets a new expiry every two seconds while it moves under lww, on a slow link.
#
# Source: a directed trial.
#
# Shows: each renewal sends the whole value again, and the move never ends.
#
# Must hold: only the expiry is sent.

scenario: large lww value is renewed in a move
version: 1
source: a directed trial
shows: each renewal sends the whole value again, and the move never ends
holds: only the expiry is sent
seed: 1
run: 21s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {replication: lww, coordination: raft}
timeline:
  - 1s: expect n1 answers SETRANGE {b}k 2000000 x
  - 4s: bandwidth n1 <-> n3 2Mbit
  - 5s: rebalance slots 3300 to n3
  - 6s: admin n1 EXPIRE {b}k 999
  - 8s: admin n1 EXPIRE {b}k 999
  - 10s: admin n1 EXPIRE {b}k 999
  - 12s: admin n1 EXPIRE {b}k 999
  - 14s: admin n1 EXPIRE {b}k 999
  - 16s: admin n1 EXPIRE {b}k 999
  - 18s: admin n1 EXPIRE {b}k 999
  - 20s: expect n3 n4 answer STRLEN {b}k -> 2000001
  - 20s: expect n3 answers PERSIST {b}k -> 1
