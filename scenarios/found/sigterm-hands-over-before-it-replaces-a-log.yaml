# A primary whose log has just failed gets SIGTERM. It hands over at once: a snapshot would keep its vote from its
# slow disk.
#
# Source: a review of the code.
#
# Shows: a primary with a replica does not wait for a snapshot.
#
# Must hold: the shard is served.
#
# With `coordination: raft` the result differs: the only voter hands nothing over while its log has failed, and it exits
# before that log is replaced. The shard waits for that node.

scenario: sigterm hands over before it replaces a log
version: 1
source: a review of the code
shows: a primary with a replica does not wait for a snapshot
holds: the shard is served
seed: 1
run: 16s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
disk: {n1: bandwidth 1MB/s}
workload:
  - fill: clients 1 rate 1/s keys uniform 30 preload 30 value 100kB only slots 100..200 mix get 1 until 1s
timeline:
  - 8.1s: disk full n1 for 10ms
  - 8.101s: admin n1 SET b 1
  - 8.2s: stop n1 gracefully
finally:
  - all slots served
