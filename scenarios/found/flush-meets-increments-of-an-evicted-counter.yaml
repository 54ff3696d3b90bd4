# FLUSHALL runs at a cache that has evicted a hash of counters, while other members add to it.
#
# Source: the hunt, shrunk.
#
# Shows: The old sums must not outlive the flush.
#
# Must hold: The model explains the counters.

scenario: flush meets increments of an evicted counter
version: 1
source: the hunt, shrunk
shows: a flush with concurrent increments of an evicted counter
holds: the old sums go
seed: 172123
run: 5s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    slow-return: 1s
    maxmemory: 48KiB
    maxmemory-policy: allkeys-random
    n3: {maxmemory: 0}

network:
  default: latency normal 5ms 1ms

clocks:
  default: skew uniform -200ms 200ms

disk:
  default: sync exp 1ms torn 50% unordered 50%

workload:
  - sites:  clients 3 asks any member shared rate 200/s keys uniform 4 only slots 2..2 retries 0 timeout 300ms mix counters 3 expiries 1 renames 1 transactions 1 until 9.928s
  - filler: clients 1 rate 30/s keys uniform 30 only slots 2..2 mix set 1 value 2kB ttl 3s until 9.928s

timeline:
  - 1.248s: admin n1 FLUSHALL ASYNC
  - 1.36s:  cut n3 -> n2 for 251ms
  - 1.402s: cut n3 -> n1 for 1.252s
  - 2.025s: hold n1 -> n2 for 578ms
  - 2.676s: admin n1 FLUSHALL
  - 2.701s: hold n1 -> n2 for 1.096s
  - 3.243s: hold n2 -> n1 for 1.146s
  - 3.279s: cut n3 -> n1 for 613ms
  - 4.226s: admin n1 FLUSHALL ASYNC
  - 4.37s:  admin n1 FLUSHALL

always:
  - the data model explains every answer and the final data
