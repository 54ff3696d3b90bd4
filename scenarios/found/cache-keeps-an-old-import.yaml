scenario: cache keeps an old import
version: 1
source: orrery hunt
shows: a replica misses the end of an import and the slot's way back, and then takes over
holds: the new primary closes the slot, so a plan can move it
seed: 1..20
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1..n2, b: n3, c: n4}
  settings: {node-timeout: 1s, replication: cache}
timeline:
  - 1s: migrate slots 12000 from n4 to n1
  - when move reaches migrating to n1 +0ms: isolate n2  for 5s  once
  - 6s: migrate slots 12000 from n1 to n4
  - 6500ms: kill n1
  - 12s: rebalance slots 12000 to n2 strategy immediate via n2
finally:
  - rebalance is done
