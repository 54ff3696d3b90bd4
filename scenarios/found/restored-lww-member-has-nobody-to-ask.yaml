# A member of lww is restored from an earlier era while its only mate is down.
#
# Source: a failure of the hunt.
#
# Shows: a member of lww serves without a lease.
#
# Must hold: the model does not take it for a copy of the present data.

scenario: restored lww member has nobody to ask
version: 1
source: a failure of the hunt
shows: a member of lww serves without a lease
holds: the model does not take it for a copy of the present data
seed: 16067
run: 10s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    unsafe-promotion: yes
    slow-threshold: 50ms
    backlog-size: 64KiB
    lww-conflicts-max: 8
disk:
  default: sync exp 10ms
workload:
  - kv: clients 2 rate 15/s keys uniform 10 only slots 2..2 mix hset 3 hget 2 hdel 1
timeline:
  - 4s: kill n2 taking a backup restart after 0s
  - 4s: restart shard a with replication=async active-replica=no
  - 7s: admin n1 n2 CONFIG SET active-replica yes
  - 8s: kill n2 secretly restoring the backup restart after 0s
  - 8s: kill n1
always:
  - the data model explains every answer and the final data
