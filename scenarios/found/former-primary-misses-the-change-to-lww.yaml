# A primary proposes the change to lww and is cut off. Its successor completes the change and stops,
# and an operator forces the former primary to take over again.
#
# Source: orrery hunt.
#
# Shows: it served with async, and its new writes lost unlisted against older ones of lww.
#
# Must hold: it begins lww before it serves.

scenario: former primary misses the change to lww
version: 1
source: orrery hunt
shows: a successor completes a proposed change
holds: the data model explains every answer
seed: 2887115
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1..n3, b: n4..n6}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: async
    coordination: raft
    process-evidence: no
    lww-absent-max: 4s
    voters: all
workload:
  - kv: clients 1 rate 30/s keys uniform 100 mix set 1 get 1 timeout 300ms
timeline:
  - 5s:     isolate n2 for 5s
  - 5.33s:  cut n1 <-> n4..n6 for 3.07s
  - 7.9s:   stop n3 restart after 4.1s
  - 8s:     admin n4..n6 CONFIG SET active-replica yes
  - 8.2s:   cut n5 -> n4 for 1.8s
  - 9.7s:   isolate n4 for 6s
  - 9.7s:   isolate n5 for 2.93s
  - 10s:    failover n6 force
  - 11.05s: kill n1
  - 13.74s: stop n6
  - 14.4s:  isolate n2
  - 15s:    start n6
  - 15.5s:  pause n6
  - 15.9s:  failover n4 force
  - 16.3s:  power off n4 restart after 3.7s
always:
  - the data model explains every answer and the final data
