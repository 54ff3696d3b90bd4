# An lww member loses power just after FLUSHALL ASYNC.
#
# Source: a directed trial.
#
# Shows: its first deletes have reached the other member, and the rest is never written.
#
# Must hold: no delete leaves before the command is on disk.

scenario: lww purge outlives its command
version: 1
source: a directed trial
shows: its first deletes have reached the other member, and the rest is never written
holds: no delete leaves before the command is on disk
seed: 1
run: 9s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww, node-timeout: 1s, appendfsync: no}
network:
  default: latency 10ms
disk:
  default: sync 20ms torn 0%
workload:
  - old: clients 1 rate 1/s keys uniform 3000 preload 3000 mix get 1 until 2s
timeline:
  - 2s: admin n1 n2 SAVE
  - 3s: expect n1 answers FLUSHALL ASYNC
  - 3.001s: power off n1 restart after 1s
  - 8s: expect n1 n2 answer DBSIZE -> 3000
