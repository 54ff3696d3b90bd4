# A cache deletes a spread hash of which it has only expired fields.
#
# Source: the hunt, shrunk.
#
# Shows: The delete takes the evicted fields in other slots, too.
#
# Must hold: The model counts that delete.

scenario: delete of a spread hash with expired fields
version: 1
source: the hunt, shrunk
shows: a delete whose answer the model cannot predict
holds: the model accepts that the other fields go
seed: 212018
run: 10s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    slow-return: 1s
    replica-validity: 1s
    lww-compare-every: 1s
    maxmemory: 48KiB
    maxmemory-policy: allkeys-random
    hash-slot-by: field
    n3: {maxmemory: 0}

workload:
  - sites:  clients 3 pinned to n1..n3 shared rate 100/s keys uniform 1 only slots 15495..15495 timeout 50ms mix hashes 3 expiries 3 renames 2
  - filler: clients 1 rate 30/s keys uniform 30 only slots 15495..15495 mix set 1 value 2kB ttl 3s until 10s

timeline:
  - 2s: latency n1 -> n1 except n1 normal 30ms 5ms
  - 3s: hold n3 -> n2 except n3

always:
  - the data model explains every answer and the final data
