# A member of an lww cache has evicted its keys, and gets FLUSHALL. The other member removes its copies
# in the background, and a client increments a counter that is still to go.
#
# Source: orrery hunt --contention.
#
# Shows: INCR answered the old sum plus one, and stored 1, also within a transaction.
#
# Must hold: the answer is the stored value.

scenario: increment meets the flush of a cache
version: 1
source: orrery hunt --contention
shows: INCR answered from a counter that a flush removed during the command
holds: the answer is the stored value
seed: 1..5
run: 8s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    replication: lww
    maxmemory: 10MiB
    maxmemory-policy: allkeys-random
    lww-compare-every: 0s
    piece-size: 64B

workload:
  - filler: clients 1 rate 1/s keys uniform 500 preload 500 mix get 1 until 1s

timeline:
  - 1s:    expect n2 answers INCRBY a 50 -> 50, HINCRBY {a}h f 50 -> 50
  - 3s:    admin n1 CONFIG SET maxmemory 1
  - 3.1s:  admin n1 SET k 1
  - 5s:    admin n1 FLUSHALL
  - 5.02s: expect n2 answers INCR a -> 1, GET a -> 1, HINCRBY {a}h f 1 -> 1, HGET {a}h f -> 1

always:
  - the data model explains every answer and the final data
