# A replica that lags takes over, and its old primary takes the shard back before it has followed.
#
# Source: the hunt, shrunk.
#
# Shows: the check took a DEL that had found no key for a lost delete, which no ledger lists.
#
# Must hold: only a DEL that deleted something must be listed.

scenario: delete of a missed write
version: 1
source: the hunt, shrunk
shows: a false alarm about a deleted key
holds: the check holds
seed: 1..20
run: 8s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings: {node-timeout: 2s, appendfsync: always}

workload:
  - hot: clients 2  rate 60/s  keys uniform 30  only slots 5463..5463  mix set 1 get 1 del 1  timeout 300ms

timeline:
  - 1s:     cut n2 -> n3  for 2500ms
  - 2s:     failover n3 takeover
  - 2500ms: failover n2 takeover

always:
  - no deleted key returns
