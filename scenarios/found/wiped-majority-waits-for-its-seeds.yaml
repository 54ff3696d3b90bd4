# Two of three first primaries start with empty disks behind a cut, while their successors serve.
#
# Source: a directed trial.
#
# Shows: they had most slots in their files, took themselves for a new cluster, and served.
#
# Must hold: a node with an empty disk serves a part of the slots only when all its seeds have answered.

scenario: wiped majority waits for its seeds
version: 1
source: a directed trial
shows: two owners after most nodes have lost their disks
holds: empty nodes wait for all their seeds
seed: 1..10
run: 9s

cluster:
  nodes: n1..n7
  shards: {a: n1 n4 n7, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s}

workload:
  - old: clients 1 rate 1/s keys uniform 30 preload 30 mix get 1

timeline:
  - 500ms: failover n4
  - 1s:    failover n5
  - 1.5s:  failover n6
  - 2s:    partition n1 n2 n7 | n3 n4 n5 n6 for 4s
  - 2s:    kill n1 n2 n7 losing disk restart after 200ms
  - 4s:    failover n7 force

always:
  - at most one node serves writes of a slot

eventually:
  - within 2s of 6s: n1 is a replica of n4

finally:
  - keys lost of old = 0
