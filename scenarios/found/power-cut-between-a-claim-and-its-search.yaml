# A primary adds the half-moved slot of a dead shard, and loses power when its disk has the claim but not yet the
# search for moved keys. These keys stayed hidden for good.
#
# Source: a review of the code.
#
# Shows: a node that restarts with an added slot searches for its keys.
#
# Must hold: the primary gets the moved key.

scenario: power cut between a claim and its search
version: 1
source: a review of the code
shows: a node that restarts with an added slot searches for its keys
holds: the primary gets the moved key
seed: 9230
run: 32s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3, d: n5 n4, e: n6}
  settings: {node-timeout: 2s, appendfsync: everysec, coordination: epoch-vote}
network:
  default: latency 10ms
disk:
  default: sync 50ms
timeline:
  - 1000ms: expect n1 answers SET {f}k moved
  - 1000ms: expect n3 answers SET {c}k 1
  - 1200ms: admin n2 CLUSTER SETSLOT 3168 IMPORTING n1
  - 1600ms: admin n1 CLUSTER SETSLOT 3168 MIGRATING n2
  - 2000ms: expect n1 answers MIGRATE 10.0.0.2 7000 {f}k 0 1000 -> OK
  - 3000ms: kill n1 restart after 18s
  - 7000ms: admin n3 CLUSTER DELSLOTS 3168
  - 8000ms: admin n3 CLUSTER ADDSLOTS 3168
  - 8054ms: power off n3 losing unsynced restart after 12s
  - 30000ms: expect n3 answers GET {f}k -> moved
