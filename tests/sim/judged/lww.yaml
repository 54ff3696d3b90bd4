# Members that all take writes, before, in and after a cut.
scenario: lww
version: 1
run: 14s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  voters: all
  settings: {replication: lww, node-timeout: 2s}
workload:
  - local: clients 3  pinned to n1..n3  rate 60/s  keys uniform 30  shared  mix set 5 get 3 del 1  until 6s
  - careless: clients 1  asks any member  think 20ms  keys uniform 3  mix set 1 get 1  until 6s
  - careful: clients 1  asks any member  tokens  think 20ms  keys uniform 3  mix set 1 get 1  until 6s
timeline:
  - 1s: cut n1 <-> n2 n3  for 5s
  - 5s: expect lww replicas are equal               # fails
  - 5s: expect replicas converge                    # fails
  - 5s: expect the last write wins                  # fails
  - 5s: expect tombstones = 0                       # fails
  - 5s: expect n1 n2 n3 serves writes
always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no lww member serves beside an async primary
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do
finally:
  - lww replicas of shard a are equal
  - replicas converge
  - the last write wins
  - tombstones = 0
  - conflicts >= 20
  - conflicts >= 20 until 5s                        # fails
  - conflicts of equal times <= 5
  - conflicts of equal times >= 20                  # fails
  - refused stamps = 0
  - refused stamps >= 1                             # fails
  - rebuilds = 0
  - rebuilds >= 1                                   # fails
  - session violations of careful = 0
  - session violations of careless = 0              # fails
  - stale reads of careful = 0 until 1s
  - stale reads of careless = 0                     # fails
  - unavailable time of local <= 0s
  - unavailable time of careful <= 500ms            # fails
