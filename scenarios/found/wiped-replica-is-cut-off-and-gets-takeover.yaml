# A replica loses its disk, hears only of the slots, and is cut off. It accepted TAKEOVER, and emptied its shard when
# the cut ended.
#
# Source: a review of the code.
#
# Shows: an empty replica refuses TAKEOVER until it has heard the members.
#
# Must hold: the keys stay.

scenario: wiped replica is cut off and gets takeover
version: 1
source: a review of the code
shows: an empty replica refuses TAKEOVER until it has heard the members
holds: the keys stay
seed: 1
run: 15s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 2s}
timeline:
  - 1s: expect n1 answers SET b old, WAIT 2 500 -> 2
  - 2500ms: kill n5 losing disk restart after 50ms
  - 2500ms: latency n1 n2 -> n5 200ms for 2s
  - 2559ms: isolate n5 for 4s
  - 2560ms: kill n5 restart after 10ms
  - 2650ms: admin n5 CLUSTER FAILOVER TAKEOVER
  - 14s: expect owner of slot 3300 answers GET b -> old
