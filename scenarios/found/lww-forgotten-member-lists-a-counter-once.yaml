# A member of lww is forgotten with several increments of one counter that only it has.
#
# Source: orrery hunt.
#
# Shows: the judge wanted a line of the ledger for each increment.
#
# Must hold: the line for the key stands for all of them.

scenario: lww forgotten member lists a counter once
version: 1
source: orrery hunt
shows: a member of lww lists keys, not writes
holds: every lost write is in the ledger
seed: 1
run: 40s
cluster:
  nodes: n1 n2 n4
  shards: {a: n1 n2}
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: lww
    slow-return: 3s
    voters: all
  spares: n4
workload:
  - all: clients 3 asks any member rate 60/s keys uniform 40 mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 until 10s
timeline:
  - 0s:  join n4
  - 0s:  cut n1 -> n2
  - 10s: forget n2 on shard a
settle:
  at: 10s
finally:
  - every lost write is in the ledger
