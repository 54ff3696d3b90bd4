# Two forgotten voters are met again just as a primary is cut off.
#
# Source: the hunt, shrunk.
#
# Shows: they reported settled voters, so their votes elected a successor during the lease.
#
# Must hold: at most one node serves writes of a slot.

scenario: readmitted voters call their return settled
version: 1
source: the hunt, shrunk
shows: they reported settled voters, so their votes elected a successor during the lease
holds: at most one node serves writes of a slot
seed: 4
run: 20s
cluster:
  nodes: n1..n12
  shards: {a: n1..n4, b: n5..n8, c: n9..n12}
  settings: {node-timeout: 1s, appendfsync: always, replication: async, voters: all}
  witnesses: w1
timeline:
  - 10s: forget n10 n11 on n9
  - 11s: power off n9 restart after 1s
  - 18s: admin n9 n12 CONFIG SET active-replica no
  - 19s: isolate n12
  - 19s: meet n11 n10 via w1
always:
  - at most one node serves writes of a slot
