# Two members write one key in the same millisecond.
#
# The members are 20 ms apart and their clocks agree. In a burst of writes, many stamps differ
# only in the node. Each member has its own write first. If the first write to arrive stayed, the
# members would differ for ever.
#
# Must hold: all choose the same write, and list the other.

scenario: equal stamps
version: 1
shows: members that settle a tie by arrival stay different
holds: the node in the stamp decides, the same way everywhere
seed: 1..200
run: 4s

cluster:
  nodes: n1..n3
  shards:
    a: n1 n2 n3
  use:
    replication: lww
  voters: all
  settings:
    node-timeout: 2s

network:
  default: latency normal 20ms 1ms
  clients: latency 10us

clocks:
  default: skew 0ms  drift 0ppm

workload:
  - burst: clients 3  pinned to n1..n3  rate 20000/s  keys uniform 8  shared  until 1s

timeline:
  - 2ms..1s/50ms: rate burst 0/s   for 48ms    # which leaves bursts of 2 ms

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

eventually:
  - at 3s: lww replicas are equal

finally:
  - the last write wins
  - conflicts of equal times >= 1
  - every lost write is in the ledger

naive:
  - plant ties-by-arrival fails: lww replicas are equal
