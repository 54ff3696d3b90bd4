# A primary is restored from a backup. Both replicas restart, and the one with the last write comes late.
#
# Source: a trial on real nodes.
#
# Shows: the restored primary handed over to the stale replica.
#
# Must hold: the last write stays.

scenario: restored primary meets its stale replica first
version: 1
source: a trial on real nodes
shows: the restored primary handed over to the stale replica
holds: the last write stays
seed: 1..20
run: 14s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {node-timeout: 1s, appendfsync: always, voters: all}

timeline:
  - 500ms: expect n1 answers SET a 1 -> OK
  - 1s: kill n1 taking a backup restart after 0s
  - 3s: expect primary of shard a answers SET b old, WAIT 2 500 -> 2
  - 4s: kill n3 restart after 1s
  - 4500ms: expect primary of shard a answers SET b new, WAIT 1 200 -> 1
  - 5s: kill n1 restoring the backup restart after 0s
  - 5s: kill n2 restart after 700ms
  - 13s: expect primary of shard a answers GET b -> new

always:
  - the data model explains every answer and the final data
