# An empty primary begins lww without its replica, as it may when a cluster is founded. The shard
# later runs async and lww again. The replica is then restored from a backup of the first era.
#
# Source: a trial on real nodes.
#
# Shows: an era that began alone is not always one beside older data.
#
# Must hold: no deleted key returns, and no increment counts twice.

scenario: backup of an era that began alone
version: 1
source: a trial on real nodes
shows: an era that began alone is not always one beside older data
holds: no deleted key returns, and no increment counts twice
seed: 1
run: 24s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, active-replica: yes}
timeline:
  - 1s: kill n1 n2 losing disk
  - 1.1s: start n1
  - 3s: start n2
  - 6s: expect n1 answers SET b old -> OK
  - 6s: expect n1 answers INCRBY {b}n 1 -> 1
  - 7s: kill n2 taking a backup restart after 0s
  - 9s: admin n1 n2 CONFIG SET active-replica no
  - 11s: admin n1 n2 CONFIG SET active-replica yes
  - 13s: expect n1 answers DEL b -> 1
  - 13s: expect n1 answers INCRBY {b}n 10 -> 11
  - 19s: kill n2 secretly restoring the backup restart after 0s
  - 23s: expect n1 answers GET b -> nil
  - 23s: expect n1 answers GET {b}n -> 11
  - 23s: expect n2 answers GET {b}n -> 11
