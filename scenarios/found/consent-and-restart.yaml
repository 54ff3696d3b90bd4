# n1 consents to a manual failover and votes for n4, whose request reaches the other voters late.
# n1 restarts, has forgotten its consent, and asks for a new lease. Then it is cut off.
#
# Must hold: n1 and n4 never serve at the same time. A voter asks the primary itself whether it
# consents, and the primary's own vote binds it after a restart.

scenario: consent outlives a restart
version: 1
shows: a primary consents to a failover, restarts, and serves beside its successor
holds: a consent does not count against a lease that was granted later
seed: 1..200
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 5s, appendfsync: always}
timeline:
  - 1s: cut n4 <-> n2 n3  for 1s
  - 1100ms: failover n4
  - 1500ms: restart n1
  - 1900ms: isolate n1 with its clients  for 7s
workload:
  - kv: clients 2  pinned to n1 n4  rate 100/s  keys unique  only shard a  mix set 1
always:
  - at most one node serves writes of a slot
eventually:
  - at 19s: all slots served
