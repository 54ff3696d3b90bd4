# A node is down for the whole ban of a dead member, and then tells the others of that member.
#
# Source: a directed trial.
#
# Shows: the dead member was listed again, and its former slots were refused.
#
# Must hold: under raft the member stays forgotten.

scenario: dead member returns after its ban
version: 1
source: a directed trial
shows: the dead member was listed again, and its former slots were refused
holds: under raft the member stays forgotten
seed: 1
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n4, c: n3 n5}
  settings: {coordination: raft, node-timeout: 1s, replication: lww, forget: 3s}
timeline:
  - 1s: kill n5 restart after 11s
  - 2s: kill n1
  - 4s: forget n1 on n2
  - 5s: adopt orphaned slots on n2
  - 28s: expect n1 is in no member list
  - 28s: expect n2 answers SET {b}k 1
