# With `voters: all`, slots move to a primary that was just elected. It is then cut off, and all
# other nodes lose power.
#
# Source: orrery hunt.
#
# Shows: the voters had not stored the new primary, so its predecessor served again without the
# moved keys.
#
# Must hold: a voter stores a new primary before it agrees to a move to it.

scenario: voters forget target of move
version: 1
source: orrery hunt
shows: voters remember the primary that slots have moved to
holds: no moved key is lost
seed: 1..20
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    voters: all
    reads-when-down: yes
    lww-compare-every: 3s
    lww-absent-max: 4s

workload:
  - kv: clients 1 rate 10/s keys uniform 100 only slots 0..63 mix hset 5 hget 3 hdel 1 hgetall 1

timeline:
  - 0s:   isolate n2 for 4.3s
  - 6.4s: pause n3
  - 7s:   rebalance slots 0..63 to n2 strategy immediate concurrent 16384
  - 7.2s: isolate n2
  - 7.2s: power off n1 n3 restart after 0s

always:
  - the data model explains every answer and the final data
