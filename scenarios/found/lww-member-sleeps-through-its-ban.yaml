# A member of lww sleeps while it is forgotten, its ban ends, and its shard changes to async. It is
# met again when its primary is down.
#
# Source: a trial on real nodes.
#
# Shows: a member may never hear that it was forgotten.
#
# Must hold: it takes no write once other nodes have told it of newer data.

scenario: lww member sleeps through its ban
version: 1
source: a trial on real nodes
shows: a member may never hear that it was forgotten
holds: it takes no write once other nodes have told it of newer data
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, active-replica: yes, replica-validity: 2s, forget: 2s}
timeline:
  - 1s: expect n1 answers SET b old -> OK
  - 2s: pause n2 asleep for 8s
  - 3s: forget n2 on n3
  - 4s: admin n1 CONFIG SET active-replica no
  - 5s: expect n1 answers DEL b -> 1
  - 9s: kill n1 restart after 4s
  - 10.1s: meet n2 via n3
  - 12s: expect n2 answers SET b lost -> MOVED
  - 13.0015s: expect n2 answers SET b lost -> MOVED  # n1 answers probes again, but has not told its era
  - 15.5s: expect n1 answers GET b -> nil
always:
  - no lww member serves beside an async primary
