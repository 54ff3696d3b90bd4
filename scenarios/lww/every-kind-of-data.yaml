# The members of one shard take writes of every kind on both sides of random cuts.
#
# Strings, hashes and counters are deleted, renamed and renewed, and expire, while the other side
# does the same. No single check of one key can say what is right then.
#
# Must hold: each answer and the final data follow the rules of docs/lww.md.

scenario: every kind of data under lww
version: 1
shows: concurrent increments, deletes and expiries merge into data that no rule allows
holds: each answer and the final data follow the rules for merging and expiry
seed: 1..200
run: 30s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {replication: lww, node-timeout: 2s}
workload:
  - app: clients 3  pinned to n1..n3  rate 60/s  keys uniform 10  shared  mix strings 2 hashes 2 counters 2 expiries 5 renames 1 transactions 1  retries 0  until 20s
timeline:
  - 2s: isolate n3 with its clients  for 6s
chaos:
  during: 9s..18s
  every: exp 2s
  pick:
    - 3 x isolate random 1 with its clients  for exp 4s
    - 1 x partition bridge                   for exp 3s
    - 1 x kill random 1                      restart after exp 1s
settle:
  at: 20s
always:
  - the data model explains every answer and the final data
eventually:
  - within 9s of settle: lww replicas are equal
naive:
  - plant counts-overwrite fails: the data model explains every answer and the final data
  - plant deletes-go-early fails: the data model explains every answer and the final data
  - plant expiry-rewrites fails: the data model explains every answer and the final data
