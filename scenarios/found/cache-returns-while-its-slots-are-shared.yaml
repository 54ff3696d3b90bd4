# A dead cache restarts and gets a lease just as another node shares out its slots.
#
# Source: a directed search.
#
# Shows: a voter agreed in the step in which it heard the claim, without a check of that lease.
#
# Must hold: at most one node serves writes of a slot.

scenario: cache returns while its slots are shared
version: 1
source: a directed search
shows: a voter agreed in the step in which it heard the claim, without a check of that lease
holds: at most one node serves writes of a slot
seed: 5143
run: 6825ms
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {coordination: epoch-vote, replication: cache, voters: primaries, node-timeout: 1000ms}
network:
  default: latency exp 1ms
timeline:
  - 3000ms: kill n1 restart after 825ms
  - 3513ms: hold n2 -> any for 7ms
  - 3806ms: cut any -> n2 for 433ms
  - 3824ms: cut n1 -> n2 for 3s
  - 3840ms: cut inbound of n1 for 2s
always:
  - at most one node serves writes of a slot
