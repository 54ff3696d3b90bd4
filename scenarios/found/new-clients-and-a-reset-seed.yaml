# A new client first asks a seed that has been reset, and so has no map of the slots.
#
# Source: a directed trial.
#
# Shows: the client asks only that seed again, because it is connected.
#
# Must hold: the client gets its map from another seed.

scenario: new clients and a reset seed
version: 1
source: a directed trial
shows: the client asks only that seed again, because it is connected
holds: the client gets its map from another seed
seed: 1..10
run: 8s
cluster:
  nodes: n1 n2 n3
  shards: 1 x 1 primary + 2 replicas
  settings: {node-timeout: 2s, voters: all}
workload:
  - app: clients 10 rate 100/s keys unique mix set 1 from 2s
timeline:
  - 1s: admin n3 CLUSTER RESET
  - 1s: partition n1 n2 | n3
finally:
  - availability >= 95%
