# A member of lww restarts with another bus key. Its mate then writes to a hash that it has evicted.
#
# Source: a failure of the hunt.
#
# Shows: the only copy is at a member that refuses all frames.
#
# Must hold: the model counts that member as out of reach.

scenario: evicted key is behind another bus key
version: 1
source: a failure of the hunt
shows: the only copy is at a member that refuses all frames
holds: the model counts that member as out of reach
seed: 8434282
run: 20s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    unsafe-promotion: yes
    process-grace: 0s
    maxmemory: 150KiB
    maxmemory-policy: allkeys-lru
    coordination: raft
workload:
  - warmed: clients 2 rate 60/s keys uniform 100 mix strings 1 hashes 1 renames 1 transactions 1
  - filler: clients 1 rate 30/s keys unique only slots 10925..10928 value 8kB
timeline:
  - 5s: restart n2 with bus-key=other
  - 6s: partition n3 | n1 for 4s
always:
  - the data model explains every answer and the final data
