# A forgotten lww member is admitted again after its shard has run async and then lww again.
#
# Source: orrery hunt.
#
# Shows: the shard no longer knows the deletes of the earlier era. So the member drops its data and
# fetches them.
#
# Must hold: no deleted key returns.

scenario: lww member misses an era
version: 1
source: orrery hunt
shows: a member returns from an earlier era of lww
holds: it does not merge its old data
seed: 1..20
run: 100s

cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  settings: {replication: lww, node-timeout: 5s, appendfsync: always, forget: 60s}

workload:
  - sites: clients 3 rate 30/s keys uniform 10 mix counters 2 strings 1 expiries 1 until 70s

timeline:
  - 20s: leave n2 n3
  - 40s: restart n1 with replication=async
  - 40s: restart n3
  - 42s: restart n1 with replication=lww

always:
  - the data model explains every answer and the final data
