# An operator changes the node timeout while the cluster runs, up and down, and the network parts
# in the middle of it.
#
# Source: redis-cli --cluster set-timeout, which goes from node to node and leaves out whom it does
#   not reach; Gray and Cheriton, "Leases", SOSP 1989: a lease is only as good as the agreement on
#   its end.
#
# Shows: whoever got a new timeout goes by it alone. An owner that believes in leases of 15 s serves
# on when those who granted them for 2 s have elected its successor; and voters that were told 2 s
# do not wait for an owner that nobody could tell.
#
# Must hold: at most one node serves a slot, whoever was told what, and in which order. Where all
# hear each other nobody notices; afterwards a failover is as quick as the new timeout allows.
#
# With `coordination: raft` the result differs: in some seeds n1 has got a longer lease before the first
# cut, and its successor waits for up to 5 s.

scenario: timeout changes
version: 1
source: redis-cli --cluster set-timeout
shows: owners and voters with different ideas of a lease
holds: one owner of each slot, whoever was told of the new timeout
seed: 1..200
run: 200s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings:
    node-timeout: 2s

network:
  default: latency lognormal 500us p99 3ms

workload:
  - kv: clients 10  rate 200/s  keys unique  mix set 5 get 5  timeout 1s  until 190s

timeline:
  - 10s: admin n1 CONFIG SET cluster-node-timeout 15000   # the tool begins with the owner,
  - 10s +-300ms: isolate n1                as cut         # and comes no further
  - 25s: heal cut
  - 30s +-1s: admin n2..n4 CONFIG SET cluster-node-timeout 15000
  - 31s +-1s: admin n5..n6 CONFIG SET cluster-node-timeout 15000
  - 50s: isolate n2                        as long        # owners have leases of 15 s by now
  - 51s: admin n1 CONFIG SET cluster-node-timeout 2000    # but n2 is out of reach
  - 51s: admin n3..n6 CONFIG SET cluster-node-timeout 2000
  - 52s: restart n1                                       # knows nothing of what it granted
  - 52s: restart n3
  - 80s: heal long
  - 90s: admin n2 CONFIG SET cluster-node-timeout 2000
  - 100s +-2s: admin n1..n3 CONFIG SET cluster-node-timeout 8000
  - 101s +-2s: admin n4..n6 CONFIG SET cluster-node-timeout 8000
  - 115s +-2s: admin n4..n6 CONFIG SET cluster-node-timeout 2000
  - 116s +-2s: admin n1..n3 CONFIG SET cluster-node-timeout 2000
  - 130s: isolate primary of c              as last
  - 150s: heal last

settle:
  at: 160s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - epochs never go down

eventually:
  - within 4s of cut:      slots of shard a served     # those who were not told do not wait
  - at 27s:                all requests succeed for 20s
  - at 95s:                all requests succeed for 30s
  - within 4s of last:     slots of shard c served
  - within 5s of settle:   all views agree
  - within 5s of settle:   all requests succeed for 10s

finally:
  - replicas converge
  - every lost write is in the ledger

naive:
  - plant timeout-at-once fails: at most one node serves writes of a slot
