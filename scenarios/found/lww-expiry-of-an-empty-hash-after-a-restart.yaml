# In a full cache, one member drops the expiry of an empty hash while the other restarts.
#
# Source: the hunt, shrunk.
#
# Shows: the first member then writes a new field, which has no expiry.
#
# Must hold: the restarted member does not apply the old expiry to that field.

scenario: lww expiry of an empty hash after a restart
version: 1
source: the hunt, shrunk
shows: a new field meets an old expiry after a restart
holds: the field stays
seed: 2321422
run: 30s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    maxmemory: 150KiB
    maxmemory-policy: allkeys-random

workload:
  - mixed: clients 4 rate 60/s keys uniform 6 mix counters 2 strings 1 expiries 1 until 15.8s
  - all:   clients 1 rate 10/s keys uniform 40 mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 until 15.8s

timeline:
  - 13s: stop n2 restart after 700ms

always:
  - the data model explains every answer and the final data
