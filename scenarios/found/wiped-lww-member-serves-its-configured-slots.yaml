# Slots leave a shard, which then changes to `lww`. Its first primary loses its disk.
#
# Source: the hunt, shrunk.
#
# Shows: the node fetched the data before the map, and served the slots of its configuration.
#
# Must hold: at most one node serves writes of a slot.

scenario: wiped lww member serves its configured slots
version: 1
source: the hunt, shrunk
shows: the node fetched the data before the map, and served the slots of its configuration
holds: at most one node serves writes of a slot
seed: 1
run: 7s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    reads-when-down: yes
    replica-validity: 1s
    read-level: majority
    maxmemory-policy: volatile-lru
workload:
  - mixed: clients 1 rate 10/s keys uniform 6
timeline:
  - 0s: rebalance by load weight 0.5 of n2 strategy off-peak window 00:00-06:00 retries 2
  - 2s: isolate n3 for 1s
  - 4s: admin n3 n4 CONFIG SET active-replica yes
  - 5s: kill n3 losing disk restart after 0s
always:
  - at most one node serves writes of a slot
