# The only voter restarts while the target of its first move is dead. It waited for a peer to confirm its members, and
# held the commands for the moved keys.
#
# Source: a review of the code.
#
# Shows: a sole voter confirms its members alone.
#
# Must hold: clients get answers after SETSLOT STABLE.

scenario: sole voter restarts without a living peer
version: 1
source: a review of the code
shows: a sole voter confirms its members alone
holds: clients get answers after SETSLOT STABLE
seed: 1
run: 20s
cluster: {nodes: n1, spares: n2, settings: {node-timeout: 2s}}
workload:
  - kv: clients 1 rate 20/s keys uniform 20 only slots 0..3 mix set 1 until 1s
  - late: clients 2 rate 20/s keys uniform 200 only slots 0..3 mix set 1 get 1 del 1 from 12s until 19s
timeline:
  - 0.5s: join n2
  - 2s: migrate slots 1..1 from n1 to n2 for 1s
  - when move reaches committing: kill n2
  - 4s: kill n1 restart after 0s
  - 9s: expect n1 answers CLUSTER SETSLOT 1 STABLE -> OK
finally:
  - unavailable time of late <= 1s
