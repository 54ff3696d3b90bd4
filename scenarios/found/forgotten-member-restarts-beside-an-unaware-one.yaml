# A forgotten member of an lww shard restarts, and reaches only a node that has not heard of the
# FORGET.
#
# Source: orrery hunt.
#
# Shows: the first answer ended the ban, and the member took deletes that were lost.
#
# Must hold: the restarted node waits for all members, or for the time of a ban.

scenario: forgotten member restarts beside an unaware one
version: 1
source: orrery hunt
shows: a restart ends no ban
holds: the model explains every answer
seed: 2542284
run: 40s
cluster:
  nodes: n1 n2 n4
  shards: {a: n1 n2}
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: lww
    voters: all
    require-full-coverage: yes
    slow-window: 2s
    lww-absent-max: 4s
  spares: n4
workload:
  - fading: clients 1 rate 4/s keys uniform 20 preload 20 mix del 1 get 1
timeline:
  - 5s:  isolate n1 for 4s
  - 9s:  isolate n1 for 6s
  - 10s: join n4
  - 15s: isolate n2 n1 for 5s
  - 15s: restart n1
  - 15s: forget n2 on n1
  - 20s: isolate n1 for 4s
  - 24s: isolate n1 for 6s
  - 28s: restart n1 with replication=async
  - 30s: isolate n1 for 5s
  - 31s: restart n2
always:
  - the data model explains every answer and the final data
