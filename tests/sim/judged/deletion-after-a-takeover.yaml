# n2 is the only voter, so it serves on behind the cut although n1 has taken over. It answers
# with a value that n1 deletes later, and drops no write of that key that it could list.
scenario: deletion after a takeover
version: 1
run: 9s
cluster:
  nodes: n1..n2
  shards: {a: n2 n1}
  settings: {node-timeout: 500ms}
workload:
  - kv: clients 2  attached to n1 n2  rate 30/s  keys uniform 20  mix set 2 get 3 del 2  until 8s
timeline:
  - 2s: isolate n2 with its clients  for 5s
  - 2s: failover n1 takeover
always:
  - no deleted key returns
