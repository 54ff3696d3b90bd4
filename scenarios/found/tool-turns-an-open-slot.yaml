# A tool is to move a slot to a shard that is down, and that an earlier run was taking it from.
#
# Source: the hunt, shrunk.
#
# Shows: the simulated tool never looked at that shard again, and repeated a refused command for ever.
#
# Must hold: it finishes the earlier move first.

scenario: tool turns an open slot
version: 1
source: the hunt, shrunk
shows: the simulated tool is stuck
holds: the moves end
seed: 800003
run: 50s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    voters: all
    backlog-size: 64KiB
    log-rotate-size: 16KiB
    coordination: raft

disk:
  default: sync exp 1ms

workload:
  - kv: clients 1 rate 60/s keys zipf 100 0.99 only slots 10924..10987 mix set 1 get 1 incr 2

timeline:
  - 5s:      kill n3 restart after 885ms
  - 8.28s:   migrate slots 10924..10987 from n2 to n1 for 17ms
  - 10s:     pause n2 for 0s
  - 10s:     power off n2
  - 10s:     stop n3 gracefully
  - 10.992s: migrate slots 10924..10927 from n1 to n2

settle:
  at: 12s

eventually:
  - within 31502ms of settle: moves of slots are done
