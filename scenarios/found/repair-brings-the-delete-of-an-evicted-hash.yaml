# The deletes of an evicted hash and of a kept one arrive in a repair, and meet increments.
#
# Source: a directed trial.
#
# Shows: the evicted field keeps its whole sum from before the delete.
#
# Must hold: only the sum of the evicted hash goes.

scenario: repair brings the delete of an evicted hash
version: 1
source: a directed trial
shows: the evicted field keeps its whole sum from before the delete
holds: only the sum of the evicted hash goes
seed: 1
run: 26s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww, node-timeout: 2s, backlog-size: 1KiB}
timeline:
  - 1s: expect n2 answers HINCRBY evicted f 100, EXPIRE evicted 999, HINCRBY kept f 100
  - 4s: admin n1 CONFIG SET maxmemory-policy volatile-lru
  - 5s: admin n1 CONFIG SET maxmemory 1
  - 8s: cut n1 <-> n2 for 7s
  - 11s: expect n1 answers DEL evicted -> 0
  - 11s: expect n1 answers DEL kept -> 1
  - 12s: expect n1 answers DEL {x}0 {x}1 {x}2 {x}3 {x}4 {x}5 {x}6 {x}7 {x}8 {x}9 {x}10 {x}11 {x}12 {x}13
  - 12s: expect n1 answers DEL {y}0 {y}1 {y}2 {y}3 {y}4 {y}5 {y}6 {y}7 {y}8 {y}9 {y}10 {y}11 {y}12 {y}13
  - 13s: expect n2 answers HINCRBY evicted f 1, HINCRBY evicted new 1, HINCRBY kept f 1
  - 25s: expect n2 answers HGET evicted f -> nil
  - 25s: expect n2 answers HGET evicted new -> 1
  - 25s: expect n2 answers HGET kept f -> 1
