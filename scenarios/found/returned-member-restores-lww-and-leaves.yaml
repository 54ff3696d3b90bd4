# A forgotten member returns, brings lww back to its shard, and is forgotten again.
#
# Source: the hunt, shrunk.
#
# Shows: An empty node serves the shard under async. The old member is met again, and both merge their writes
# until it is forgotten once more.
#
# Must hold: The model accepts the keys that only the returned member has written.

scenario: returned member restores lww and leaves
version: 1
source: the hunt, shrunk
shows: writes of a member that returned from an older time under lww
holds: the model accepts these writes
seed: 8149247
run: 49s

cluster:
  nodes: n1 n2 n3 n4 n5 n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    read-level: majority
    coordination: raft

network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit

clocks:
  default: skew uniform -50ms 50ms drift normal 0ppm 100ppm

workload:
  - sites:  clients 3 asks any member rate 60/s keys uniform 40 only slots 10925..10988 shared mix counters 2 strings 1 expiries 1 retries 0 timeout 300ms until 81.73s
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 10925..10988 mix del 1 get 1 until 81.73s

timeline:
  - 0s:     isolate n6 for 5s
  - 0s:     clock n6 wall jump -96.421675ms for 12s
  - 0s:     kill n6 restart after 0s
  - 2.15s:  forget n6 on n1
  - 0s:     restart n1 n2 n3 n4 n5 with replication=async active-replica=no
  - 0s:     isolate n6 with its clients for 0s
  - 0s:     forget n6 on n5
  - 0s:     cut n1 <-> n1 n2 n3 n4 for 4.11s
  - 2.45s:  meet n6 via n1 n2 n3 n4 n5
  - 2.45s:  kill n5 losing id restart after 2.85s
  - 2.45s:  forget old ids on any
  - 10.73s: isolate n6 for 2.36s
  - 10.73s: clock n6 wall jump 981.28968379s for 11s
  - 10.73s: kill n6 restart after 0s
  - 11.61s: cut outbound of n5 for 2.24s
  - 17.89s: meet n6 via n1 n2 n3 n4 n5
  - 17.9s:  rebalance slots 11538..13537 to n1 strategy off-peak window 00:00-06:00
  - 18.91s: meet n6 via n5
  - 26.01s: cut outbound of n4 for 570ms
  - 26.04s: failover n1
  - 29.08s: forget n6 on n1 n2 n3 n4 n5

always:
  - the data model explains every answer and the final data
