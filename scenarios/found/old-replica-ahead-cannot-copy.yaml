# A replica of the first release has outdated data, and cannot copy fields that expire.
#
# Source: orrery hunt.
#
# Shows: the primary refused the copy before it had seen that the greater offset of the replica was
# outdated. After a restart it waited for that replica for ever.
#
# Must hold: the primary serves again.
#
# With `coordination: raft` the result differs: a node with `bus-extensions: no` does not start.

scenario: old replica ahead cannot copy
version: 1
source: orrery hunt
shows: a primary waits for a replica that it refuses
holds: the primary serves
seed: 1..5
run: 20s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  witnesses: w1
  settings:
    node-timeout: 1s
    voters: all
    n1: {bus-extensions: no}

workload:
  - kv: clients 2 rate 200/s keys uniform 20 mix set 1 until 2.5s

timeline:
  - 1s:   cut n1 <-> n2 for 6s
  - 2.5s: kill n1 restart after 2.5s
  - 2.6s: failover n2 force
  - 6s:   expect n2 answers HSET h f 1 -> 1, HEXPIRE h 1000 FIELDS 1 f
  - 10s:  restart n2

eventually:
  - within 8s of 10s: all slots served
