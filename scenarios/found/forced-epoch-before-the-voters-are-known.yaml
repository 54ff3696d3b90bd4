# A primary restarts behind a cut without the slots of the others, and takes an epoch by force.
#
# Source: the mutation of a scenario.
#
# Shows: it had no list of electors, and counted its own vote beside that of its successor.
#
# Must hold: at most one node serves writes of a slot.

scenario: forced epoch before the voters are known
version: 1
source: the mutation of a scenario
shows: it had no list of electors, and counted its own vote beside that of its successor
holds: at most one node serves writes of a slot
seed: 876
run: 10000ms
cluster:
  nodes: n1..n4
  shards:
    a: n1
    b: n2
    c: n3 n4
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    process-evidence: no
    forget: 60s
    min-replicas-to-write: 1
timeline:
  - 0s: isolate n3 for 2s
  - 2s: bump-epoch n3
  - 2s: partition n2 n3 | n1 n4
  - 1ms: power off n3 restart after 0s
always:
  - at most one node serves writes of a slot
