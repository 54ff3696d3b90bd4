# A node is forced to take over twice, and slots have moved away meanwhile without its last deletes.
#
# Source: the hunt, shrunk.
#
# Shows: the deletes are from an earlier epoch than the node's last one, and only its snapshot still
# has them.
#
# Must hold: its ledger lists them.

scenario: deletes of an earlier epoch
version: 1
source: the hunt, shrunk
shows: a forced node has deletes of an earlier epoch in slots that have moved away
holds: its ledger lists them
seed: 1..20
run: 50s

cluster:
  nodes: n1..n5
  shards: {a: n1..n3, b: n4, c: n5}
  settings: {node-timeout: 1s, appendfsync: always}

workload:
  - fading: clients 2 attached to n1..n3 rate 20/s keys uniform 600 preload 600 only shard a mix del 2 get 1 set 1 timeout 1s until 30s

timeline:
  - 9s:    disk full n3 for 1s
  - 9.5s:  power off n2 restart after 500ms
  - 10s:   cut n2 <-> n1 n3
  - 10s:   rebalance slots 0..2000 to n4 strategy immediate
  - 10s:   power off n1
  - 11.3s: failover n2 force
  - 12.1s: power off n3 restart after 2.9s
  - 14.6s: isolate n2 for 1.9s
  - 20s:   cut n2 <-> n3
  - 20s:   failover n3 force

settle:
  at: 30s

finally:
  - every lost write is in the ledger
