# Two members lose their data while the third is down. The empty replica and the voters restart, and the primary dies.
# The replica was elected, and the third member dropped the last copy.
#
# Source: a review of the code.
#
# Shows: a replica remembers over a restart that its shard had data.
#
# Must hold: the last copy stays.

scenario: empty replica restarts while the only copy is down
version: 1
source: a review of the code
shows: a replica remembers over a restart that its shard had data
holds: the last copy stays
seed: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2 n3, b: n4, c: n5, d: n6}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 5s: kill n2 restart after 15s
  - 6s: kill n1 n3 losing data restart after 100ms
  - 9s: kill n3 restart after 10ms
  - 10s: kill n4 n5 n6 restart after 10ms
  - 12s: kill n1
  - 29s: expect n2 answers DBSIZE -> 1
