# One replica misses the proposal of lww. The other one is elected, and dies at once.
#
# Source: the hunt, shrunk.
#
# Shows: Without a Raft log, only the successor can tell that replica of the change.
#
# Must hold: The successor does not begin lww before that replica has agreed, so no async write is lost.

scenario: successor waits for the other replica
version: 1
source: the hunt, shrunk
shows: a successor dies before a replica has heard of the change to lww
holds: it has not begun lww without that replica
seed: 1
run: 10s

cluster:
  nodes: n1 n6..n9
  shards: {a: n1, b: n6, c: n7..n9}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    require-full-coverage: yes

workload:
  - kv: clients 2 rate 15/s keys uniform 4 only slots 10925..10925 mix set 3 get 2 del 1

timeline:
  - 1.2s:                         admin shard c CONFIG SET active-replica yes
  - 1.21s:                        cut primary of shard c -> best replica of shard c
  - 1.4s:                         isolate n7
  - when n9 traces promoted +0ms: kill n9 restart after 2169ms

always:
  - the data model explains every answer and the final data
