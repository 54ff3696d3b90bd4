scenario: cache misses a plan
version: 1
source: a relative of cache-undoes-its-drain
shows: the heirs of a cache node get slots that a plan sends elsewhere, and the node asks for them again
holds: the slots go to the plan's target and stay there, though their owner never saw the plan run
seed: 1..200
run: 25s
cluster:
  nodes: n1..n4
  settings: {node-timeout: 2s, replication: cache}
timeline:
  - 1s: kill n1  restart after 15s
  - 1100ms: rebalance slots 0..4095 to n2 strategy immediate via n2
finally:
  - rebalance is done
  - n1 owns no slot
