# Two members of an lww cache have evicted a hash that expires. The third adds a field, and then evicts the hash, too.
#
# Source: orrery hunt --contention, shrunk.
#
# Shows: the two dropped the expiry when the field came, and kept that field for good.
#
# Must hold: the expiry comes with the field.

scenario: all members of a cache drop an expiry
version: 1
source: orrery hunt --contention, shrunk
shows: the two dropped the expiry when the field came, and kept that field for good
holds: the expiry comes with the field
seed: 187078
run: 8s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    slow-window: 500ms
    replica-validity: 60s
    rank-delay: 0ms
    backlog-size: 2KiB
    maxmemory: 32KiB
    maxmemory-policy: volatile-random
network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit
clocks:
  default: skew uniform -200ms 200ms
disk:
  default: sync exp 2ms
workload:
  - sites:  clients 4 pinned to n1 n2 n3 shared rate 100/s keys uniform 2 only slots 2..2 timeout 50ms mix strings 1 expiries 3 until 8.29s
  - filler: clients 1 rate 30/s keys uniform 30 only slots 2..2 mix set 1 value 2kB ttl 3s until 8.29s
timeline:
  - 1.8s: pause n2 for 970ms
  - 2.7s: hold n3 -> n2 for 1.05s
  - 2.7s: latency n2 -> n1 normal 300ms 5ms for 560ms
  - 3s:   cut n2 -> n1 for 1.3s
  - 3.9s: cut n1 -> n2 for 1.42s
always:
  - the data model explains every answer and the final data
