# A forgotten lww member gets TAKEOVER just before its shard changes to async, and is met again.
#
# Source: the hunt, shrunk.
#
# Shows: The member leads with its old data, and the former primary lists its writes in its ledger.
#
# Must hold: The model counts the forced failover, although the shard ran lww at that moment.

scenario: forgotten member takes over before async
version: 1
source: the hunt, shrunk
shows: a forgotten lww member is forced to lead, and returns to a shard that runs async
holds: the model counts the forced failover
seed: 1
run: 10s

cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    voters: all
    slow-window: 2s
    replica-validity: 1s
    lww-compare-rate: 256KiB

workload:
  - mixed: clients 1 rate 10/s keys uniform 20 until 6s

timeline:
  - 0s: forget n4 on n1
  - 2s: meet n4 via n3
  - 3s: isolate n4 for 2s
  - 3s: forget n4 on n1
  - 5s: restart n2 with replication=async active-replica=no
  - 5s: failover n4 takeover
  - 6s: meet n4 via n2

always:
  - the data model explains every answer and the final data
