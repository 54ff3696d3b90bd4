# A member of lww returns, its primary changes to async at once, and dies.
#
# Source: written after a failure of the hunt.
#
# Shows: the member had yet to fetch the writes of its absence, and took over. It then followed the
# change, and replaced the data of the old primary.
#
# Must hold: a member that has agreed to the change starts no election.

scenario: replica misses the change to async
version: 1
source: a failure of the hunt
shows: a primary dies just after its change to async
holds: the writes that only it has stay
seed: 1..3
run: 9s

cluster:
  nodes: n1 n2
  witnesses: w1
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, appendfsync: always, active-replica: yes, voters: all}

workload:
  - kv: clients 1 pinned to n1 rate 40/s keys unique mix set 1 timeout 300ms retries 0 until 3s

timeline:
  - 1s: kill n2
  - 1s: admin n1 CONFIG SET active-replica no
  - 1.1s: restart n1
  - 3s: tear n1 next snapshot write at byte 17 restart after 3s
  - 3.1s: start n2 with active-replica=no

always:
  - the data model explains every answer and the final data

finally:
  - no acknowledged write is lost
