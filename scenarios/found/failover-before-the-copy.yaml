# A primary takes writes behind a cut and is replaced. An operator asks it to take over again
# before it has copied from its successor. Its offset is the greater one, of another history.
#
# Must hold: a planned failover loses no write.
scenario: failover before the copy
version: 1
source: orrery hunt
shows: a planned failover drops all writes since the last failover
holds: the old primary copies first
seed: 1..200
run: 14s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s}

workload:
  - early: clients 1  rate 50/s  keys unique  only shard a  mix set 1  value 2kB  until 2s
  - late: clients 1  rate 20/s  keys unique  only shard a  mix set 1  from 4s  until 5s

timeline:
  - 1s: cut n1 <-> n2  for 4500ms
  - 2s: isolate n1  for 2s
  - 5500ms: failover n1
  - 12s: failover n1

finally:
  - promotions of n1 = 1
  - writes lost of late = 0
  - every lost write is in the ledger
