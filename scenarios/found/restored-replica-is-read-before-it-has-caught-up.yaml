# A replica is restored while its primary is down, and a client reads from it.
#
# Source: a trial on real nodes.
#
# Shows: the replica answered with the values of its backup.
#
# Must hold: it redirects reads until it has the newer data.

scenario: restored replica is read before it has caught up
version: 1
source: a trial on real nodes
shows: the replica answered with the values of its backup
holds: it redirects reads until it has the newer data
seed: 1..5
run: 9s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always, failover: no}

timeline:
  - 500ms: expect n1 answers SET b old, WAIT 1 100 -> 1
  - 1s: kill n1 n2 taking a backup restart after 0s
  - 3s: expect n1 answers SET b new, WAIT 1 100 -> 1
  - 4s: kill n1 restart after 3s
  - 4s: kill n2 restoring the backup restart after 0s
  - 5s: expect n2 answers READONLY, GET b -> MOVED
  - 8500ms: expect n2 answers READONLY, GET b -> new
