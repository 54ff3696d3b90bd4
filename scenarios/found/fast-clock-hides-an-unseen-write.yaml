# A member of lww restarts with a fast clock, and later stamps its writes anew. The other member
# restarts with one of its writes on disk that its stored version vector lacks. It deletes that key
# while the writer is away for longer than lww-absent-max.
#
# Source: orrery hunt.
#
# Shows: the entry of the fast incarnation passed for that of the write, so the tombstone was
# dropped, and the rebuild took the old value for new.
#
# Must hold: the tombstone stays until the writer has returned.

scenario: fast clock hides an unseen write
version: 1
source: orrery hunt
shows: a tombstone is dropped too early after a fast clock
holds: no deleted key returns
seed: 1
run: 40s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    slow-window: 500ms
    replica-ack: 100ms
    lww-absent-max: 1s
workload:
  - warmed: clients 3 rate 30/s keys uniform 20 mix strings 1 hashes 1 renames 1 transactions 1
timeline:
  - 5s:  kill n2 restart after 5s
  - 5s:  clock n1 wall jump 542s for 5s
  - 5s:  kill n1 restart after 0s
  - 20s: clock n2 wall jump 2s for 10s
  - 20s: kill n2 restart after 5s
  - 25s: power off n1 restart after 5s
always:
  - no deleted key returns
