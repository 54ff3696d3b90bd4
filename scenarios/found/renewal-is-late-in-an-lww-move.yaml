# An lww member writes megabytes during a move on a slow link, and then removes the expiry of a hash.
#
# Source: a directed trial.
#
# Shows: that renewal reaches the target after the deadline, and the hash is lost.
#
# Must hold: the move fails, and the plan tries again.

scenario: renewal is late in an lww move
version: 1
source: a directed trial
shows: that renewal reaches the target after the deadline, and the hash is lost
holds: the move fails, and the plan tries again
seed: 1
run: 171s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {replication: lww, coordination: raft}
timeline:
  - 3s: expect n1 answers HSET {b}h f 1, EXPIRE {b}h 38, SETRANGE {b}0 400000 x
  - 4s: bandwidth n1 <-> n3 1Mbit for 70s
  - 5s: rebalance slots 3300 to n3
  - 8s: expect n2 answers SETRANGE {b}1 400000 x
  - 8s: expect n2 answers SETRANGE {b}2 400000 x
  - 8s: expect n2 answers SETRANGE {b}3 400000 x
  - 8s: expect n2 answers SETRANGE {b}4 400000 x
  - 8s: expect n2 answers SETRANGE {b}5 400000 x
  - 8s: expect n2 answers SETRANGE {b}6 400000 x
  - 8s: expect n2 answers SETRANGE {b}7 400000 x
  - 8s: expect n2 answers SETRANGE {b}8 400000 x
  - 8s: expect n2 answers SETRANGE {b}9 400000 x
  - 8s: expect n2 answers SETRANGE {b}10 400000 x
  - 8s: expect n2 answers SETRANGE {b}11 400000 x
  - 8s: expect n2 answers SETRANGE {b}12 400000 x
  - 8s: expect n2 answers SETRANGE {b}13 400000 x
  - 8s: expect n2 answers SETRANGE {b}14 400000 x
  - 9s: expect n2 answers PERSIST {b}h -> 1
  - 170s: expect n3 n4 answer HGET {b}h f -> 1
