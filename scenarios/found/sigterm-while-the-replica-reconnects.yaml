# A primary gets SIGTERM after its replica has restarted, and before that has asked for the stream.
#
# Source: a trial of removing nodes.
#
# Shows: the primary stopped at once with writes that only it had, and the shard was not served.
#
# Must hold: it waits for the replica, and hands over.

scenario: sigterm while the replica reconnects
version: 1
source: a trial of removing nodes
shows: a replica that answers will follow
holds: no acknowledged write is lost
seed: 1
run: 12s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - log: clients 2 rate 100/s keys unique only slots 0..9 mix set 1 from 1s until 4s
timeline:
  - 2s: kill n4  restart after 200ms
  - 2s: drop n4 -> n1 data 100%  for 900ms
  - 2.7s: stop n1 gracefully
eventually:
  - within 1s of 4s: all slots served
finally:
  - acknowledged writes lost = 0
