# Under `lowest-id` a stopping primary takes its shard back after each hand-over. If each victory gave it new time, it
# would never stop.
#
# Source: orrery hunt.
#
# Shows: only the first victory of a stopping replica extends its wait.
#
# Must hold: the node stops and can start again.

scenario: lowest id primary stops
version: 1
source: orrery hunt
shows: only the first victory of a stopping replica extends its wait
holds: the node stops and can start again
seed: 1
run: 6s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, coordination: lowest-id}
timeline:
  - 1s: stop n1 gracefully restart after 100ms
  - 5s: expect all slots served
