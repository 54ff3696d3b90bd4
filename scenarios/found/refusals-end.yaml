# Two nodes that are both forgotten refuse each other, and do not talk about it for ever.
#
# Source: found by trying what an operator does who takes two nodes out at once.
#
# Shows: each answered the other's refusal with another, as fast as the network went: 20,000
# messages a second, on links that the cluster needs.
#
# Must hold: a probe is refused, and a refusal is not answered.
#
# With `coordination: raft` the result differs: a node with `bus-extensions: no` does not start.

scenario: refusals end
version: 1
source: two nodes taken out at once
shows: two forgotten nodes answer each other's refusals for ever
holds: one answer, then silence
seed: 1..200
run: 20s

cluster:
  nodes: n1..n5
  settings:
    node-timeout: 5s
    n1..n3: {bus-extensions: no}

network:
  default: latency lognormal 500us p99 3ms

timeline:
  - 10s: forget n4 n5 on n1
  - 14s: forget n2 n3 on n1

always:
  - messages per second per node <= 500

naive:
  - plant answers-answered fails: messages per second per node <= 500
