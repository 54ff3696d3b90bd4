# A replica is cut off in the middle of a large value, and meanwhile replaces a log that has
# failed. It gets the rest of the value later, and restarts.
#
# Must hold: its files have the whole value. The snapshot has the first pieces, and the log the
# others.
scenario: snapshot with half a value
version: 1
source: orrery hunt
shows: a log that begins within a value lacks its first pieces
holds: the replica has the value after a restart
seed: 1..10
run: 16s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s, appendfsync: always, piece-size: 1KiB, failover: no}

workload:
  - big: clients 1  rate 10/s  keys uniform 1000  only slots 0..63  mix set 1  value 200kB  until 1s

timeline:
  - 0s: bandwidth n1 -> n2 500kB/s  for 2s
  - 0s: disk full n2  for 2s
  - 1s: partition n1 | n2  for 5s
  - 12s: kill n2  restart after 1s

finally:
  - replicas converge
