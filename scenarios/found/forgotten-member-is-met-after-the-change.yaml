# A member of lww is forgotten behind a cut, its shard changes to async, and it is met again before
# it hears of either.
#
# Source: orrery hunt.
#
# Shows: the judge checked its reads against data that lacked its own writes.
#
# Must hold: the member is judged again when it has left lww.

scenario: forgotten member is met after the change
version: 1
source: orrery hunt
shows: a member that missed the change returns
holds: the model explains every answer
seed: 2686164
run: 30s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    heartbeat: 50ms
    rank-delay: 2000ms
    backlog-size: 2KiB
    replica-ack: 100ms
    read-level: all
    voters: all
workload:
  - sites: clients 2 asks any member shared retries 0 rate 15/s keys uniform 4 timeout 200ms mix set 1 get 2 del 2
timeline:
  - 0s:     isolate n1 for 5s
  - 2.74s:  stop n2
  - 21s:    restart n2
  - 21.3s:  partition n1 | n2 for 1.13s
  - 21.68s: restart n1 with replication=async
  - 22s:    forget n2 on n1 n2
  - 22s:    hold n1 -> n2
  - 22s:    meet n2 via n1
  - 22s:    restart n2
always:
  - the data model explains every answer and the final data
