# A primary restarts with a half-written value, and both replicas need a full copy.
#
# Source: the hunt.
#
# Shows: the primary waited for the replica that it had sent away as busy, and the first copy waited
# for the primary. Nobody served the shard again.
#
# Must hold: the primary serves when each replica has asked for its data.

scenario: restart with two diverged replicas
version: 1
source: the hunt
shows: a primary and a full copy wait for each other
holds: the shard is served
seed: 6..19
run: 20s
cluster:
  nodes: n5 n7..n9
  shards: {b: n5, c: n7..n9}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    voters: all
    replica-validity: 10s
    full-syncs-max: 1
    piece-size: 1KiB
    coordination: raft
workload:
  - big: clients 1 rate 20/s keys uniform 5 value 100kB until 10s
timeline:
  - 0s:    hold n7 -> n8
  - 5s:    stop n7 gracefully restart after 0s
  - 5.03s: rate clients 5/s for 100ms
  - 5.8s:  partition n8 n9 | n5 n7 for 620ms
  - 6.57s: kill n7 restart after 0s
settle:
  at: 8.42s
eventually:
  - within 11501ms of settle: all slots served
