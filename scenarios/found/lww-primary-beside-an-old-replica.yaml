# Two wiped nodes begin a shard anew under lww, while a replica of 0.1.0 has its old data.
#
# Source: orrery hunt.
#
# Shows: n1 has accepted writes, and restarts. n2 reports a greater offset, but can never take over.
#
# Must hold: n1 does not wait for n2, and asks the operator to upgrade or remove it.
#
# With `coordination: raft` the result differs: a node with `bus-extensions: no` does not start.

scenario: lww primary beside an old replica
version: 1
source: orrery hunt
shows: a primary of lww beside a replica that cannot run lww
holds: the shard is served after a restart

seed: 1
run: 20s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    voters: all
    n2: {bus-extensions: no}

workload:
  - early: clients 2 rate 100/s keys unique mix set 1 until 1500ms
  - late: clients 8 rate 40/s keys unique mix set 1 from 9s until 10s

timeline:
  - 2s: isolate n2 for 9s
  - 2s: restart n1 n3 with replication=lww
  - 3s: kill n1 n3 losing disk restart after 100ms
  - 13s: restart n1 n3 with replication=async

settle:
  at: 14s

eventually:
  - within 5s of settle: all slots served
