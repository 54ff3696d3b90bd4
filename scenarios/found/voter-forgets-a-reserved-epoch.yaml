# A voter grants a lease for a reserved epoch, and dies before it has stored that epoch.
#
# Source: the hunt, shrunk.
#
# Shows: n1 claimed the epoch. After its restart the witness voted for n2 in the same one.
#
# Must hold: The voter answers only when the epoch is on its disk.

scenario: voter forgets a reserved epoch
version: 1
source: the hunt, shrunk
shows: a voter that forgets a reserved epoch
holds: the epoch has one winner
seed: 1..10
run: 11s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    voters: all
    slow-return: 3s
    min-replicas-to-write: 1
    maxmemory-policy: allkeys-lfu
  witnesses: w1

timeline:
  - 0s:    isolate n2 for 2.6s
  - 1.97s: isolate n2 for 780ms
  - 2s:    kill n1
  - 3s:    isolate n2 for 280ms
  - 3s:    isolate w1 for 2s
  - 3.39s: power off n1 n2 restart after 1.61s
  - 6.82s: kill n2 restart after 2.28s
  - 7s:    stop n1 restart after 1.7s
  - 8.5s:  tear w1 next state write at byte seed restart after 500ms
  - 9.1s:  stop n1

always:
  - at most one winner per epoch
