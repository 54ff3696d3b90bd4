# A member of lww is cut off and forgotten. Its shard changes to async and gives a slot away. Then the
# cut ends, and an operator introduces the member again at once.
#
# Source: the hunt, shrunk.
#
# Shows: the cluster admitted the member while it still accepted writes for that slot.
#
# Must hold: the member hears of its FORGET, and stops, before it is admitted.

scenario: lww member is met before it hears of its ban
version: 1
source: the hunt, shrunk
shows: the cluster admitted a member that still accepted writes for a slot of another shard
holds: the member hears of its FORGET, and stops, before it is admitted
seed: 1..20
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 2s, voters: all, active-replica: yes}

timeline:
  - 1s: isolate n2 for 5s
  - 1.1s: forget n2 on n4
  - 3s: admin n1 n3 n4 CONFIG SET active-replica no
  - 4s: migrate slots 0..1 from n1 to n3
  - 6s: meet n2 via n3 as meet

always:
  - at most one node serves writes of a slot

eventually:
  - within 3s of meet: all views agree
