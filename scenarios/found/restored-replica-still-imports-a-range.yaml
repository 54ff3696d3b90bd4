# A replica is backed up during an import, and restored after it.
#
# Source: a directed search.
#
# Shows: two starts from one backup could have one incarnation.
#
# Must hold: the replica gets the table again, and shows the moved keys.

scenario: restored replica still imports a range
version: 1
source: a directed search
shows: two starts from one backup could have one incarnation
holds: the replica gets the table again, and shows the moved keys
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 500ms
    active-replica: no
    coordination: raft
    appendfsync: always
    replica-validity: 2s
workload:
  - kv: clients 1 rate 10/s keys unique only slots 6000..6003 until 3.02s
timeline:
  - 0s:    admin any CONFIG SET active-replica yes
  - 1s:    rebalance slots 6000..6003 to n1 strategy immediate
  - 1.02s: kill n2 taking a backup restart after 0s
  - 5s:    kill n2 secretly restoring the backup restart after 0s
finally:
  - replicas converge
