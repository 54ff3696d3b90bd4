# A value of 2 MB with a sliding expiry of 20 s moves under lww, on a slow link.
#
# Source: a directed trial.
#
# Shows: each renewal sends the whole value again, and the move never ends.
#
# Must hold: the value is sent again only once, and gets its expiry at the end.

scenario: short expiry slides in an lww move
version: 1
source: a directed trial
shows: each renewal sends the whole value again, and the move never ends
holds: the value is sent again only once, and gets its expiry at the end
seed: 1
run: 27s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {replication: lww, coordination: raft}
timeline:
  - 1s: expect n1 answers SETRANGE {b}k 2000000 x
  - 4s: bandwidth n1 <-> n3 2Mbit
  - 5s: rebalance slots 3300 to n3
  - 4s..24s/2s: admin n1 EXPIRE {b}k 20
  - 26s: expect n3 n4 answer STRLEN {b}k -> 2000001, TTL {b}k -> 1*
