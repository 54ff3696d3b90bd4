# Of five voters, one is restored from a backup, and two lose their disks.
#
# Source: the hunt, with --long-absence.
#
# Shows: a restored voter counts only if all voters agree, and the wiped ones never count. So no
# leader is elected, although all voters answer.
#
# Must hold: the cluster serves again, and a slot has one owner.

scenario: restored voter beside wiped ones
version: 1
source: the hunt
shows: no leader is elected although all voters answer
holds: the cluster serves again
seed: 1..10
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1..n3, b: n4 n5}
  settings: {coordination: raft, voters: all, node-timeout: 500ms, appendfsync: always}
timeline:
  - 1s: kill n5 taking a backup restart after 0s
  - 3s: kill n5 restoring the backup restart after 100ms
  - 3s: kill n2 n3 losing disk restart after 100ms
  - 9s: expect n1 answers SET b 1 -> OK
always:
  - at most one node serves writes of a slot
