# A member deletes a write that an unfinished comparison has brought. Its writer is forgotten, and returns.
#
# Source: orrery hunt.
#
# Shows: the delete was dropped, and the write came back as a new one.
#
# Must hold: the key stays deleted.

scenario: delete of a write from an unfinished comparison
version: 1
source: orrery hunt
shows: the delete was dropped, and the write came back as a new one
holds: the key stays deleted
seed: 1..3
run: 30s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 1s, replication: lww, voters: all, backlog-size: 2KiB, lww-compare-rate: 64KiB}
  witnesses: w1
workload:
  - app: clients 1 pinned to n2 rate 200/s keys unique only slots 4000..16000 mix set 1 value 1kB from 2s until 5s
timeline:
  - 1s: partition n1 | n2 for 5s
  - 1.5s: kill n1 restart after 4s
  - 4s: expect n2 answers SET b old
  - 9s: isolate n2 for 7s
  - 9.5s: expect n1 answers DEL b -> 1
  - 11s: forget n2 on w1
  - 16.5s: meet n2 via w1
  - 29s: expect n1 n2 answer GET b -> nil
