# A successor completes the change to lww without the last write of the old primary.
#
# Source: the hunt, shrunk.
#
# Shows: the old primary still shows that write when it returns, and the data model had forgotten it.
#
# Must hold: the model judges the key when the members agree.

scenario: old primary has an async write
version: 1
source: the hunt, shrunk
shows: the last async write is only on the old primary
holds: the data model accepts it
seed: 1328
run: 3s

cluster:
  nodes: n1 n2
  witnesses: w1
  shards: {a: n1 n2}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    coordination: raft
    active-replica: yes
    voters: all

network:
  default: latency normal 10ms 2000us

workload:
  - kv: clients 3 rate 40/s keys uniform 10 mix set 1 get 1 del 1 timeout 300ms retries 0

timeline:
  - 1s:     admin n1 n2 CONFIG SET active-replica no
  - 1.1s:   power off n2 restart after 0s
  - 1.11s:  pause n2
  - 1.14s:  power off n1 restart after 0s
  - 1.232s: restart n1 with active-replica=yes
  - 1.232s: restart n2 with active-replica=yes
  - 1.419s: isolate n1 for 1.363s

always:
  - the data model explains every answer and the final data
