# An lww member is restored from a snapshot of its disk that is older than a move.
#
# Source: the hunt, shrunk.
#
# Shows: The member cannot notice the restore, and starts with the slots that another shard now serves.
#
# Must hold: It listens to the other nodes first, and so never serves these slots.

scenario: lww member is restored in secret
version: 1
source: the hunt, shrunk
shows: a secretly restored lww member starts with slots that have moved
holds: it hears of their owner before it serves
seed: 1
run: 5s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    replica-validity: 60s
    rank-delay: 2000ms
    voters: all

timeline:
  - 0s:   kill n2 taking a backup
  - 1.7s: restart n1..n3 with replication=async active-replica=no
  - 2.7s: rebalance slots 0..3 to n3 strategy immediate
  - 3s:   admin shard a CONFIG SET active-replica yes
  - 4s:   kill n2 secretly restoring the backup restart after 0s

always:
  - at most one node serves writes of a slot
