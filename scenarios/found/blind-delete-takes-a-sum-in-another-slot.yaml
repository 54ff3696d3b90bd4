# A cache deletes a spread hash that it has evicted, while another member adds to a field.
#
# Source: the hunt, shrunk.
#
# Shows: The field is in another slot than the name of the hash. Its sum began before the delete, so it goes
# with its concurrent increments.
#
# Must hold: The model accepts this, as docs/lww.md says.

scenario: blind delete takes a sum in another slot
version: 1
source: the hunt, shrunk
shows: the delete of an evicted spread hash takes concurrent increments
holds: the model accepts the documented loss
seed: 209041
run: 3s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    slow-return: 1s
    voters: all
    maxmemory: 48KiB
    maxmemory-policy: allkeys-random
    hash-slot-by: field
    n2: {maxmemory: 0}

workload:
  - sites: clients 6 pinned to n1 n2 shared rate 200/s keys uniform 2 only slots 15495..15495 retries 0 timeout 50ms mix counters 3 expiries 1

timeline:
  - 1.3s:  pause n1 for 700ms
  - 2s:    isolate n1 with its clients for 400ms
  - 2.05s: pause n2 for 320ms
  - 2.5s:  hold n2 -> n1

always:
  - the data model explains every answer and the final data
