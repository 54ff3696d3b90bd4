# The voters have stored that a replica is stale before their disks fill. Its primary restarts, and goes on taking
# writes.
#
# Source: a review of the code.
#
# Shows: a restart of the primary keeps the bound of a silent replica.
#
# Must hold: writes succeed.
#
# With `coordination: raft` the result differs: the restarted node needs an entry of the log, and two of three
# voters cannot store it.

scenario: primary restarts beside a stored stale replica
version: 1
source: a review of the code
shows: a restart of the primary keeps the bound of a silent replica
holds: writes succeed
seed: 1
run: 35s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, replica-validity: 2s}
workload:
  - w: clients 2 rate 20/s keys uniform 4 only slots 0..100 mix set 1
timeline:
  - 1s: power off n2
  - 12s: disk full n3 n4
  - 15s: kill n1 restart after 100ms
  - 33s: expect n1 answers SET b 1
