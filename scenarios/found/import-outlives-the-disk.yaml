# A shard without slots begins an import, and its primary loses its disk. No replica takes over,
# so the primary returns in the same epoch and knows nothing of the import. Its replica does.
#
# Must hold: the replica asks for the table of open slots, and ends the import.

scenario: an import outlives the primary's disk
version: 1
shows: a replica keeps an import for ever that its primary has lost with its disk
holds: a replica asks for the table again when its primary has a new incarnation
seed: 1..20
run: 20s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings: {node-timeout: 2s}

timeline:
  - 0s:     drain n2 strategy immediate concurrent 16384
  - 2s:     isolate n3  for 1s
  - 2900ms: rebalance slots 10924..10987 to n2 strategy immediate retries 2
  - 3s:     kill n2 losing disk  restart after 1400ms

eventually:
  - within 10s of 5s: moves of slots are done
