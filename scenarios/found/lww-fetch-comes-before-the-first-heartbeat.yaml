# A member restarts, and fetches a key from a mate that had missed its delete of that key.
#
# Source: random scenarios.
#
# Shows: the member has not yet heard what that mate lacks.
#
# Must hold: it lists its delete as lost.

scenario: lww fetch comes before the first heartbeat
version: 1
source: random scenarios
shows: the member has not yet heard what that mate lacks
holds: it lists its delete as lost
seed: 8396854
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    coordination: raft
    process-evidence: no
    replica-validity: 2s
    rank-delay: 2000ms
    lww-clock-ahead: 5s
    lww-compare-every: 0s
    maxmemory: 150KiB
    maxmemory-policy: allkeys-lfu
    voters: all
workload:
  - sites:  clients 5 pinned to n1..n4 rate 60/s keys uniform 4 shared mix strings 2 renames 1 transactions 2
  - filler: clients 1 rate 10/s keys unique value 8kB
timeline:
  - 10.8s: isolate n1 for 4.2s
  - 16.5s: restart n1 n2
always:
  - every conflict is listed
