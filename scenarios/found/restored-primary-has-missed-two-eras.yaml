# A member is backed up under lww. Its shard changes to async and back, and it becomes the primary.
# It is then restored.
#
# Source: a failure of the hunt.
#
# Shows: a primary gives its old data a new epoch before it serves.
#
# Must hold: it fetches the data, and no old value returns.

scenario: restored primary has missed two eras
version: 1
source: a failure of the hunt
shows: a primary gives its old data a new epoch before it serves
holds: it fetches the data, and no old value returns
seed: 11930
run: 12.42s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    coordination: raft
    slow-window: 2s
    slow-return: 1s
    backlog-size: 64KiB
    voters: all
workload:
  - old: clients 1 rate 1/s keys unique preload 8
  - kv:  clients 2 rate 15/s keys uniform 10 only slots 2..5 mix strings 2 counters 1 hashes 1 expiries 2 until 5s
timeline:
  - 4s:    kill n2 taking a backup restart after 0s
  - 4.93s: restart shard a with replication=async active-replica=no
  - 5s:    admin n1 n2 CONFIG SET active-replica yes
  - 6s:    failover n2
  - 6.4s:  kill n2 secretly restoring the backup restart after 0s
always:
  - the data model explains every answer and the final data
