# Each frame of the stream takes longer on its link than the node timeout.
#
# Source: the hunt, shrunk.
#
# Shows: the replica gave up before a frame arrived, and dropped it when it came. Each new request
# made the primary send its window again, so the replica never advanced.
#
# Must hold: the replica waits longer, and catches up.

scenario: frames slower than timeout
version: 1
source: the hunt, shrunk
shows: a replica behind a slow link never advances
holds: it catches up
seed: 1..200
run: 80s # Up to seven repeated windows of 1 MiB wait on the link.

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms}

network:
  n1 -> n2: bandwidth 1Mbit

workload:
  - big: clients 1  rate 10/s  keys unique  only shard a  mix set 1  value 100kB  until 400ms

finally:
  - replicas converge
