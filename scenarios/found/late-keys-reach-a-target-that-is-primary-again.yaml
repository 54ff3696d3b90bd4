# Keys of a move wait behind a cut while their target fails over, and back.
#
# Source: a directed test.
#
# Shows: The other primary completes the move, and clients delete the keys. Then the first copies arrive.
#
# Must hold: The target refuses keys that were sent to it in an earlier epoch.

scenario: late keys reach a target that is primary again
version: 1
source: a directed test
shows: a late transfer of keys after two failovers of the target
holds: no deleted key returns
seed: 1..5
run: 30s

cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n3, c: n4, d: n5}
  settings: {node-timeout: 2s}

workload:
  - fading: clients 1 rate 40/s keys uniform 3 preload 3 only slots 100..100 mix del 1 from 3.3s until 4.5s

timeline:
  - 0.9s: cut n1 <-> n2 for 4s
  - 1s: migrate slots 100..100 from n1 to n2
  - 2s: failover n3
  - 4.5s: failover n2

finally:
  - every lost write is in the ledger

always:
  - no deleted key returns
