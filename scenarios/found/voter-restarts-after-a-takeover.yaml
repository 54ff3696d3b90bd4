# Two replicas take over in the same epoch. A voter grants a lease to one, then stores the other as primary, and
# restarts. It took the stored one for the holder of its grant, so both served.
#
# Source: orrery hunt.
#
# Shows: a voter stores its grant to a deposed primary.
#
# Must hold: one node serves.

scenario: voter restarts after a takeover
version: 1
source: orrery hunt
shows: a voter stores its grant to a deposed primary
holds: one node serves
seed: 1
run: 12s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings: {node-timeout: 2s, voters: all, process-evidence: no}
timeline:
  - 2s: failover n2 takeover
  - 5s: isolate n1 for 3s
  - 5s: failover n1 takeover
  - 5s: isolate n2 for 1s
  - 5s: failover n3 takeover
  - 8s: isolate n3 for 2s
  - 8.2s: restart n2
always:
  - at most one node serves writes of a slot
