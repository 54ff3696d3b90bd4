# A replica is replaced, and all nodes are killed at once. The primary is restored from an earlier backup, and the new replica starts late.
#
# Source: a trial on real nodes.
#
# Shows: the restored primary knew of no replica, and served its backup.
#
# Must hold: the primary waits for the new replica.

scenario: restored primary has a replica that nobody has stored
version: 1
source: a trial on real nodes
shows: the restored primary knew of no replica, and served its backup
holds: the primary waits for the new replica
seed: 1..10
run: 12s

cluster:
  nodes: n1..n7
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  spares: n7
  settings: {node-timeout: 1s, appendfsync: always}

variants:
  raft: coordination=raft
  epoch-vote: coordination=epoch-vote

timeline:
  - 500ms: expect n1 answers SET b old -> OK
  - 1s: kill n1 taking a backup restart after 0s
  - 3s: join n7 as replica of shard a
  - 3030ms: kill n2
  - 3031ms: forget n2 on n1
  - 3045ms: expect n1 answers SET b new, WAIT 1 10 -> 1
  - 3060ms: kill n1 restoring the backup restart after 0s
  - 3060ms: kill n3..n6 restart after 0s
  - 3060ms: kill n7 restart after 3s
  - 5500ms: admin n1 SET {b}x 0123456789012345678901234567890123456789012345678901234567890123456789
  - 11s: expect primary of shard a answers GET b -> new
