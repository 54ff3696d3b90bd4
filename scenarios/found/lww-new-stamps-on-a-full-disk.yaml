# A member with a fast clock gives its writes new stamps while its disk is full
#
# Source: the hunt, shrunk.
#
# Shows: it sent them, restarted with the old stamps and replaced these again. Old values then won over
# the writes that had replaced them.
#
# Must hold: new stamps leave the member only when they are on its disk.

scenario: lww new stamps on a full disk
version: 1
source: the hunt, shrunk
shows: writes get new stamps twice
holds: the last write wins
seed: 1..10
run: 20s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, lww-absent-max: 1s}

workload:
  - mixed: clients 1 rate 60/s keys uniform 20 mix strings 4 large 1 until 5s

timeline:
  - 0s:    clock n2 wall jump 51s
  - 0s:    kill n2 restart after 2s
  - 2s:    power off n1 restart after 1.99s
  - 4.06s: disk full n2
  - 9s:    kill n2

settle:
  at: 9.6s

finally:
  - the last write wins
