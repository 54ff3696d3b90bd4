# A replica has some votes when a partition leaves it in the minority. An operator sends it TAKEOVER.
#
# Source: a random search.
#
# Shows: A voter of the majority has voted for it before, and does not know the epoch of the TAKEOVER. The
# majority elects another replica in that epoch.
#
# Must hold: The earlier vote is no lease, so only one of the two serves.

scenario: takeover uses no votes of an earlier attempt
version: 1
source: a random search
shows: TAKEOVER follows an unfinished election
holds: two primaries never serve in one epoch
seed: 1555326
run: 10s

cluster:
  nodes: n1..n9
  shards: {a: n1..n3, b: n4..n6, c: n7..n9}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    slow-window: 500ms
    replica-validity: 10s
    voters: all
  witnesses: w1 w2

workload:
  - old: clients 1 rate 1/s keys unique preload 8

timeline:
  - 0s:   admin n6 CLUSTER FAILOVER
  - 1.3s: isolate n5 for 1.5s
  - 1.3s: admin n8 CLUSTER REPLICATE n6
  - 2.6s: hold any -> n7 for 1.6s
  - 2.6s: isolate n6 for 1.4s
  - 3.7s: power off n4 restart after 600ms
  - 4.2s: partition n1 n2 n7..n9 w2 | n3..n6 w1
  - 4.3s: failover n5 takeover

always:
  - at most one owner per slot and version
