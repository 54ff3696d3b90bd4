# An empty primary yields to a second primary of the same epoch, which is then paused.
#
# Source: the mutation of a scenario.
#
# Shows: a third node returned the old claim, and the empty node served again.
#
# Must hold: no key is lost.

scenario: twin takes its yielded claim back
version: 1
source: the mutation of a scenario
shows: a third node returned the old claim, and the empty node served again
holds: no key is lost
seed: 661
run: 13363ms
cluster:
  nodes: n1 n2 n3
  shards:
    a: n1 n2
    b: n3
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    process-evidence: no
    slow-return: 3s
    replica-validity: 2s
    lww-absent-max: 4s
    log-rotate-size: 64KiB
    maxmemory: 500KiB
    maxmemory-policy: allkeys-lru
    maxmemory-samples: 16
    voters: all
network:
  default: latency normal 5ms 1ms
clocks:
  default: skew uniform -50ms 50ms drift normal 0ppm 100ppm
disk:
  default: sync exp 10ms torn 0% unordered 50%
workload:
  - filler: clients 1 rate 30/s keys uniform 60 only slots 8194..8209 mix set 1 value 8kB until 9.1s
timeline:
  - 0s: isolate n2 with its clients for 1.3s
  - 1.1s: kill n2 restart after 0s
  - 1.2s: cut outbound of n1 for 6.1s
  - 2.5s: bump-epoch n1
  - 3.5s: rebalance by keys weight 0.5 of n1 strategy immediate retries 2
  - 3.9s: failover n2 takeover
  - 1128ms: kill random 1 of any restart after 70ms
  - when n1 traces demoted: pause n2 for 1065ms once
always:
  - the data model explains every answer and the final data
