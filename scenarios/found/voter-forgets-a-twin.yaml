# A primary takes an epoch by BUMPEPOCH behind a cut, and its replica wins the same one and dies. A
# voter hears of both, and restarts.
#
# Source: random faults around BUMPEPOCH.
#
# Shows: the voter forgot the second claim, and the first primary served in the same epoch.
#
# Must hold: a voter stores both claims, and the primary takes a greater epoch.

scenario: voter forgets a twin
version: 1
source: random faults around BUMPEPOCH
shows: a voter remembers two primaries of one epoch
holds: an epoch has one server
seed: 1
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    voters: all
    rank-delay: 0ms
    lww-absent-max: 1s

workload:
  - old: clients 1 rate 1/s keys unique preload 8

timeline:
  - 0s:    partition n1 | n2 n3 for 1s
  - 200ms: bump-epoch n1
  - 1s:    kill n2
  - 1.2s:  kill n3 restart after 0s

always:
  - at most one owner per slot and version
