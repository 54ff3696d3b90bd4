# A Raft leader gets CLUSTER RESET during a change of voters. It commits an entry and drops its log
# in one step.
#
# Source: orrery hunt.
#
# Shows: the judge missed that step, and took a follower for the first to commit.
#
# Must hold: a majority has stored the entry.

scenario: leader commits and resets
version: 1
source: orrery hunt
shows: a leader commits in its last step
holds: committed entries never change
seed: 2696983
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    coordination: raft
    slow-threshold: 50ms
    replica-validity: 2s
    backlog-size: 16KiB
    min-replicas-to-write: 1
    lww-absent-max: 4s
timeline:
  - 0s:   stop n4 restart after 2.5s
  - 0s:   kill n3 losing id restart after 3s
  - 1.9s: pause n5
  - 3.3s: admin n2 CLUSTER RESET
always:
  - committed entries never change
