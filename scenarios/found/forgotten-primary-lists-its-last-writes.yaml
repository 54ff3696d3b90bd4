# An operator forgets a primary that runs and has a healthy replica.
#
# Source: a trial on real nodes.
#
# Shows: the replica refused its stream at once, but it went on acknowledging writes until it heard
# of that. No ledger listed them.
#
# Must hold: the forgotten node lists them.

scenario: forgotten primary lists its last writes
version: 1
source: a trial on real nodes
shows: a running primary is forgotten
holds: its last writes are in its ledger
seed: 1..200
run: 8s

cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, appendfsync: always}

network:
  default: latency 5ms
  clients: latency 100us

workload:
  - log: clients 2  rate 500/s  keys unique  only shard a  mix set 1  until 2s

timeline:
  - 1s: forget n1 on n2

finally:
  - every lost write is in the ledger
