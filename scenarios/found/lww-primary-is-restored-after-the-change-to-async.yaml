# A primary is restored from a backup of lww after its shard has changed to async. Its replica is
# down, and only other shards know how far the data had got.
#
# Source: a trial on real nodes.
#
# Shows: a member of lww needs no lease to take writes.
#
# Must hold: the restored member waits for its mate.

scenario: lww primary is restored after the change to async
version: 1
source: a trial on real nodes
shows: a member of lww needs no lease to take writes
holds: the restored member waits for its mate
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, active-replica: yes, replica-validity: 2s}
timeline:
  - 1s: expect n1 answers SET b old -> OK
  - 2s: kill n1 taking a backup restart after 0s
  - 4s: admin n1 n2 CONFIG SET active-replica no
  - 6s: expect n1 answers DEL b -> 1
  - 10s: kill n2 restart after 3s
  - 10s: kill n1 secretly restoring the backup restart after 0s
  - 12s: expect n1 answers SET b lost -> CLUSTERDOWN
  - 15.5s: expect n2 answers GET b -> nil
