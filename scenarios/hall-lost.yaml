# A whole hall loses its power, with all that had a vote; operators seize what is left; the hall comes
# back, all at once, and knows nothing of it.
#
# Source: Redis manual, CLUSTER FAILOVER: TAKEOVER "for data center failover without consensus"; the
#   power failures of whole halls in "The network is reliable".
#
# Shows: no majority is left, so nobody takes over. Then an operator does, and half a minute later the
# old primaries boot together: a majority of the voters that they know.
#
# Must hold: nothing moves before somebody says so; then the other hall serves within a node
# timeout, for that long an owner that is merely not heard could go on. Those who return listen to
# their replicas before they serve.
#
# With `coordination: raft` the result differs: three of the five voters are lost, so TAKEOVER is
# refused, and the survivors need CLUSTER FORGET-LOST.

scenario: hall lost
version: 1
source: Redis manual, CLUSTER FAILOVER TAKEOVER
shows: old primaries return together and serve beside their successors
holds: who returns listens first
seed: 1..200
run: 90s

cluster:
  nodes: n1..n6
  sites:
    east: n1..n3
    west: n4..n6
  shards: 3 x 1 primary + 1 replica
  settings:
    node-timeout: 5s

network:
  default: latency lognormal 500us p99 3ms

workload:
  - kv: clients 10  at west  rate 200/s  keys unique  mix set 5 get 5  timeout 1s  until 80s

timeline:
  - 20s: power off east                  as lost
  - 30s: failover n4 n5 n6 takeover      as seize
  - 60s: start east                      as back

settle:
  at: 70s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - epochs never go down

eventually:
  - at 29s:                slots of shard a are not served
  - within 5.5s of seize:  all slots served
  - within 5s of back:     all views agree
  - within 5s of back:     east is a replica
  - within 5s of settle:   all requests succeed for 5s

finally:
  - ownership changes per shard <= 1
  - replicas converge
  - every lost write is in the ledger

naive:
  - plant no-generation-check fails: at most one node serves writes of a slot
