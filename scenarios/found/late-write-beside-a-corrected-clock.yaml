# Two members of lww are cut apart while their clocks are far behind, and the clocks are then
# corrected.
#
# Source: orrery hunt.
#
# Shows: a write undid a dropped delete, and was not listed.
#
# Must hold: the member compares stamps, not wall clocks.

scenario: late write beside a corrected clock
version: 1
source: orrery hunt
shows: a write undid a dropped delete, and was not listed
holds: the member compares stamps, not wall clocks
seed: 3070615
run: 30s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    backlog-size: 16KiB
    lww-absent-max: 1s
workload:
  - all: clients 3 asks any member rate 60/s keys uniform 40 mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 until 11s
timeline:
  - 1s:   isolate n2 for 1s
  - 1s:   clock n2 wall jump -1870s for 9s
  - 1s:   kill n2 restart after 0s
  - 2s:   kill n1 restart after 0s
  - 5.6s: isolate n2 for 3.4s
settle:
  at: 9.6s
finally:
  - every lost write is in the ledger unless incomplete
