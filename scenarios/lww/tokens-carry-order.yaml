# Clients ask another member each time, and are faster than replication.
#
# Without a token a client misses its own write at the next member. With clocks that differ, its
# next write may even lose to its last one.
#
# Must hold: a client with tokens never sees an older state, and its writes keep their order, also
# across a cut and a restart. It waits or is refused where the others get old values.

scenario: tokens carry order from member to member
version: 1
shows: a client that changes members misses its own writes
holds: with a token it never goes back
seed: 1..200
run: 20s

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
  default: latency normal 30ms 3ms
  clients: latency 200us

clocks:
  default: skew uniform -100ms 100ms

workload:
  - careful:  clients 2  asks any member  tokens  think 20ms  keys uniform 4  shared  mix set 4 get 5 del 1  timeout 3s  until 17s
  - careless: clients 1  asks any member          think 40ms  keys uniform 4  shared  mix set 4 get 6  retries 0  until 17s

timeline:
  - 4s:  cut n1 <-> n2 n3   for 3s
  - 12s: restart n2

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

finally:
  - session violations of careful = 0
  - session violations of careless >= 1
  - availability of careful >= 100% until 3500ms
  - lww replicas are equal
  - the last write wins

naive:
  - plant wall-clock-only fails: session violations of careful = 0
