# A replica takes over and is restored from a backup. Its former primary returns, and does not know of the failover yet.
#
# Source: a trial on real nodes.
#
# Shows: the restored primary served its backup for a moment, and a write in that moment replaced the newer data.
#
# Must hold: the newer data stay.

scenario: restored primary hears a replica of an earlier epoch
version: 1
source: a trial on real nodes
shows: the restored primary served its backup for a moment, and a write in that moment replaced the newer data
holds: the newer data stay
seed: 1..20
run: 14s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always}

network:
  default: latency 20ms

workload:
  - kv: clients 4 rate 100/s keys uniform 20 only slots 0..3000 until 9s

timeline:
  - 1s: expect n1 answers SET b old -> OK
  - 2s: kill n2 taking a backup restart after 0s
  - 4s: expect n1 answers SET b new, WAIT 1 500 -> 1
  - 5s: kill n1 restart after 3s
  - 6s: kill n2 restoring the backup restart after 0s
  - 6s: kill n3 n4 restart after 0s
  - 13s: expect primary of shard a answers GET b -> new

always:
  - the data model explains every answer and the final data
