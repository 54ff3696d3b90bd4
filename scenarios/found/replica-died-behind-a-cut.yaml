# A replica dies while it is cut off from its primary, which learns only that it has failed.
#
# Must hold: when the cut heals, the primary finds the process dead, and slots move to its shard.
scenario: replica died behind a cut
version: 1
source: orrery sweep of random faults
shows: a plan waits for ever for a replica whose process is dead
holds: the plan ends
seed: 1..200
run: 8s

cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 500ms}

timeline:
  - 1s: cut n1 <-> n4  for 2s
  - 2s: kill n4
  - 4s: rebalance slots 10000..10099 to n1 strategy immediate

eventually:
  - within 2s of 5s: moves of slots are done

finally:
  - slots moved = 100
