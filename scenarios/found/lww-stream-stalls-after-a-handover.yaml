# A promotion raises the incarnation of the new primary. Its mate sent it no writes until the
# next heartbeat had repeated its capabilities, and repeated the lost ones a second later.
#
# Source: a trial on real nodes.
#
# Shows: planned failovers of an lww shard whose clients wait for both members.
#
# Must hold: no WAIT takes long.

scenario: lww stream stalls after a handover
version: 1
source: a trial on real nodes
shows: planned failovers of an lww shard whose clients wait for both members
holds: no WAIT takes long
seed: 1
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {replication: lww, node-timeout: 1s}
workload:
  - kv: clients 2  think exp 1ms  pinned to n1 n2  keys uniform 20  only slots 0..0  mix set 1  wait 1 for 3s  timeout 300ms  retries 0
timeline:
  - 1s: failover n2
  - 2500ms: failover n1
  - 4s: failover n2
  - 5500ms: failover n1
finally:
  - promotions = 4
  - availability of kv = 100%
