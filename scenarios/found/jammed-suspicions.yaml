# Links keep all frames for 90 s, and deliver them then: suspicions, requests and leases of long ago.
#
# Source: found by holding links for longer than any timeout, as a path with deep buffers does.
#
# Shows: whoever counts a report when it comes, not when it was made, has a majority against owners
# that all can hear again. They are deposed, and what they acknowledged is dropped.
#
# Must hold: old news is old, from nodes of the first release, too. Nobody changes places.
#
# With `coordination: raft` the result differs: a node with `bus-extensions: no` does not start.

scenario: jammed suspicions
version: 1
source: links that buffer for minutes
shows: suspicions of long ago depose owners that all can hear
holds: old news changes nothing
seed: 1..200
run: 112s

cluster:
  nodes: n1..n8
  shards: 4 x 1 primary + 1 replica
  voters: primaries
  settings:
    node-timeout: 10s
    n5..n8: {bus-extensions: no}

network:
  default: latency lognormal 500us p99 3ms

workload:
  - left:  clients 4  attached to n1..n4  rate 100/s  keys unique  mix set 5 get 5  timeout 1s  until 30s
  - right: clients 4  attached to n5..n8  rate 100/s  keys unique  mix set 5 get 5  timeout 1s  until 30s

timeline:
  - 20s:  hold n1..n8 <-> n1..n8     as jam
  - 110s: release jam

finally:
  - no ownership change
  - no acknowledged write is lost

naive:
  - plant old-news-counts fails: no ownership change
