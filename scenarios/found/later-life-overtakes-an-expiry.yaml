# A member of lww gets a new life of a hash from one member, and then the old life from another.
#
# Source: the hunt, shrunk.
#
# Shows: it shows an expired field until the write of a third member arrives, which removed it. The
# manual allows that, and the data model did not.
#
# Must hold: the model accepts the field until then.

scenario: later life overtakes an expiry
version: 1
source: the hunt, shrunk
shows: writes of three members arrive in another order
holds: the data model accepts an old field for a moment
seed: 848372
run: 8s

cluster:
  nodes: n2 n3 n4 n5 n6 n7 n8 n9 n10 n11 n12
  shards: {a: n2 n3 n4, b: n5 n6 n7 n8, c: n9 n10 n11 n12}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    voters: all
    slow-return: 1s
    min-replicas-to-write: 1
    coordination: raft

network:
  default: latency lognormal 2ms p99 30ms loss 0.5%

clocks:
  default: skew uniform -50ms 50ms

workload:
  - sites: clients 3 asks any member rate 60/s keys uniform 4 only slots 5463..5526 shared mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 retries 0 timeout 300ms until 58.49s
  - many:  clients 2 think exp 100ms keys uniform 40 batch 4 only slots 5463..5526 mix set 1 get 1 until 58.49s

timeline:
  - 1s:    hold n5 -> n6 for 2.3s
  - 3.11s: isolate n5 for 3.67s

always:
  - the data model explains every answer and the final data
