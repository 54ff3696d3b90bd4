# A wiped node is forced to serve beside a member that has never left lww. Either side may win.
scenario: model wiped node forced beside lww
version: 1
seed: 1038098
run: 8s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, appendfsync: no, replication: lww, lww-compare-rate: 0}
workload:
  - mixed:  clients 4 attached to n1 n2 rate 60/s keys uniform 60 mix counters 2 strings 1 expiries 1 timeout 300ms until 9.61s
  - warmed: clients 4 rate 30/s keys uniform 20 only slots 2..65 mix strings 3 hashes 2 expiries 2 timeout 1s until 9.61s
timeline:
  - 3s:    restart shard a
  - 4s:    failover n2 force
  - 4.2s:  power off n2 restart after 900ms
  - 5s:    kill n1 losing data restart after 0s
  - 5.02s: failover n1 force
  - 5.34s: power off n1 restart after 890ms
  - 6.38s: failover n2 force
  - 6.72s: power off n2 restart after 1.45s
always:
  - the data model explains every answer and the final data
