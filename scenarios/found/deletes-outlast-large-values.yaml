# The replica is cut off while large values fill the backlog several times. Then it is forced to
# take over, and the old primary drops all that it wrote meanwhile.
#
# Must hold: the ledger has the deletes, too, although the backlog no longer has them.

scenario: deletes outlast large values
version: 1
shows: large values push lost deletes out of the backlog, so no ledger has them
holds: a node keeps its last deletes apart from the backlog
seed: 1..10
run: 16s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s, backlog-size: 256kB}

workload:
  - big:    clients 1  rate 20/s  keys unique  only slots 0..99  mix set 1  value 20kB  until 6s
  - fading: clients 1  rate 20/s  keys unique  preload 200  mix del 1  until 6s

timeline:
  - 1s: cut n1 <-> n2  for 10s
  - 7s: failover n2 force

finally:
  - n2 is primary of shard a
  - every lost write is in the ledger
