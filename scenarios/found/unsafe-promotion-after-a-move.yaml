# Slots move to a shard whose former primary is cut off, with `unsafe-promotion: yes`.
#
# Source: the hunt, shrunk.
#
# Shows: the move did not wait for the former primary, which starts no election before it has
# caught up. This setting lets it start one, and it was elected without the moved keys.
#
# Must hold: with this setting a move needs every replica of the target.

scenario: unsafe promotion after a move
version: 1
source: the hunt, shrunk
shows: a stale replica is elected without keys that had moved
holds: the move waits for it
seed: 1..200
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings: {node-timeout: 500ms, unsafe-promotion: yes}

workload:
  - old: clients 1  rate 100/s  keys unique  only slots 0..19  mix set 1  until 500ms

timeline:
  - 1s:   isolate n3  for 2s
  - 2.2s: rebalance slots 0..9 to n4 strategy immediate
  - 2.2s: migrate slots 10..19 from n1 to n4
  - 3s:   isolate n4  for 2s

finally:
  - slots moved = 20
  - no acknowledged write is lost
