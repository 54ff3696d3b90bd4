# A member of an lww cache increments a field of an expiring hash, evicts the hash at once, and then
# increments the field in a transaction. So it begins a new life without the old deadline.
#
# Source: orrery hunt --contention, shrunk.
#
# Shows: the new life replaced the old increments only up to the last heartbeats. The later ones stayed for good.
#
# Must hold: it replaces all that the member has evicted.

scenario: evicted increment outlives its hash
version: 1
source: orrery hunt --contention, shrunk
shows: an evicted increment lost the deadline of its hash
holds: the new life replaces all that its member has evicted
seed: 145965
run: 13s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    backlog-size: 64KiB
    replica-ack: 100ms
    log-rotate-size: 16KiB
    hash-slot-by: field
    maxmemory: 64KiB
    maxmemory-policy: volatile-random
    voters: all
    n1: {maxmemory: 0}
  seeds: n3
network:
  default: latency normal 5ms 1ms
clocks:
  default: skew uniform -200ms 200ms
disk:
  default: sync exp 2ms torn 100% unordered 0%
workload:
  - sites:  clients 3 asks any member shared rate 200/s keys uniform 1 only slots 15495..15495 retries 0 timeout 50ms mix hashes 1 expiries 1 transactions 2 until 10.458s
  - filler: clients 1 rate 30/s keys uniform 30 only slots 15495..15495 mix set 1 value 2kB ttl 3s until 10.458s
timeline:
  - 5.156s: isolate n3 for 613ms
  - 7.532s: pause n3 for 70ms
always:
  - the data model explains every answer and the final data
