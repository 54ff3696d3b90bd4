# A primary loses its disk after a ban that most voters have not stored. A later move did not wait for that replica,
# which these voters elected after a restart.
#
# Source: a review of the code.
#
# Shows: the wait for the voters begins anew after a restart.
#
# Must hold: no moved key is lost.

scenario: primary loses an unstored ban with its disk
version: 1
source: a review of the code
shows: the wait for the voters begins anew after a restart
holds: no moved key is lost
seed: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3, c: n4, d: n5, e: n6}
  settings: {node-timeout: 2s, forget: 2s}
workload:
  - kv: clients 1 rate 20/s keys uniform 20 only slots 6000..6003 mix set 1 until 1s
timeline:
  - 1s: isolate n2 for 8s
  - 1s: disk full n4 n5 n6 for 8s
  - 1.1s: forget n2 on n1
  - 4.5s: kill n1 losing disk restart after 0s
  - 7.8s: migrate slots 6000..6003 from n3 to n1
  - 8.9s: power off n1 n3 restart after 8s
  - 9s: kill n4 n5 n6 restart after 0s
always:
  - the data model explains every answer and the final data
finally:
  - no acknowledged write is lost
