# A successor that lacks a delete serves for a moment, and is replaced by a replica that has it.
#
# Source: the hunt, shrunk.
#
# Shows: a reader sees the key again, but in the end no write is lost, so no ledger has a line. The
# check asked for one.
#
# Must hold: the check accepts that read.

scenario: delete outlasts a successor
version: 1
source: the hunt, shrunk
shows: a delete is hidden by one failover and restored by the next
holds: the check needs no ledger for it
seed: 848716
run: 25s

cluster:
  nodes: n1..n5
  shards: {a: n1..n3, b: n4 n5}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    voters: all
    replica-validity: 60s

workload:
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 10924..10987 mix del 1 get 1 until 22s

timeline:
  - 0s:    rebalance slots 10924..10939 to n1 strategy immediate retries 2
  - 11.5s: partition n1 n2 | n3..n5 for 8.5s
  - 15s:   kill n3 restart after 6s

always:
  - no deleted key returns
