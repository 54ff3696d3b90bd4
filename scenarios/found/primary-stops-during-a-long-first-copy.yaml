# A primary gets SIGTERM while a new replica needs many more seconds for its first copy. That replica cannot be
# elected, so the primary must not pause its writes for it.
#
# Source: a review of the code.
#
# Shows: a stopping primary does not wait for an empty replica.
#
# Must hold: the shard pauses for less than 2 s.

scenario: primary stops during a long first copy
version: 1
source: a review of the code
shows: a stopping primary does not wait for an empty replica
holds: the shard pauses for less than 2 s
seed: 1
run: 16s
cluster:
  nodes: n1..n3
  spares: n4
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 5s}
network:
  n1 <-> n4: latency 1ms bandwidth 2Mbit
workload:
  - fill: clients 2 rate 1000/s keys unique only slots 0..99 mix set 1 value 8KiB until 1.5s
  - log: clients 2 rate 50/s keys unique only slots 0..99 mix set 1 timeout 300ms from 2s until 15s
timeline:
  - 2s: join n4 as replica of a
  - 5s: stop n1 gracefully restart after 200ms
finally:
  - unavailable time of log <= 2s
  - no acknowledged write is lost
