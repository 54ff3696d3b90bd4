# The process of a primary dies, and it was also the leader of the Raft log.
#
# Source: found by `./dev bench coordination`.
#
# Shows: the voters began their election only after `process-grace`, and several stood at once.
# The failover then took up to 1.8 s.
#
# Must hold: the failover takes little more than `process-grace`, as it does without a leader.

scenario: leader and primary killed
version: 1
source: a benchmark of failovers
shows: the election of a leader delays the failover
holds: the new leader is there before the replica needs it
seed: 1..200
run: 3s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {coordination: raft, node-timeout: 2s}

network:
  default: latency lognormal 50us p99 300us

timeline:
  - 1500ms +-300ms: kill n1

settle:
  at: 2500ms
  leave down: yes

finally:
  - leader changes = 1
  - failover time <= 380ms

naive:
  - set process-evidence=no fails: failover time <= 380ms
