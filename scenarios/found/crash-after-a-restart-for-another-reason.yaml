# A node is to crash at a decision, but first restarts after a power cut. The simulator ended the fault at that
# restart. When the node later died and was started again, the judge saw no fault and took its start for a wait
# without a cause.
#
# Source: the hunt, shrunk.
#
# Shows: a fault that lies in wait lasts until it has struck.
#
# Must hold: the judge stops guarding the check when the node starts again.

scenario: crash after a restart for another reason
version: 1
source: the hunt, shrunk
shows: a fault that lies in wait lasts until it has struck
holds: the judge stops guarding the check when the node starts again
seed: 810015
run: 43.06s
cluster:
  nodes: n5
  shards: {c: n5}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    coordination: raft
    full-syncs-max: 1
    probe-fanout: 1
    max-voters: 3
network:
  default: latency normal 5ms 1ms
clocks:
  any: timers late lognormal 100us p99 5ms
disk:
  default: sync exp 10ms torn 100% unordered 0%
timeline:
  - 0s:                      crash n5 at serving
  - 1.55s:                   power off n5 restart after 560ms
  - 30054ms..33054ms/1500ms: failover diverged replicas force
settle:
  at: 19.55s
eventually:
  - within 1900ms of 17554ms: every wait has a cause
