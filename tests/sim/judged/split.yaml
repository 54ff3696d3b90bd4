# Both sides of a cut elect owners of their own, as naive systems do.
scenario: split
version: 1
run: 30s
cluster:
  nodes: n1..n9
  sites: {east: n1 n2 n3, west: n4..n9}
  shards: {a: n1 n4 n7, b: n2 n5 n8, c: n3 n6 n9}
  settings: {node-timeout: 2s, coordination: lowest-id}
workload:
  - home: clients 3 at east  rate 50/s  keys uniform 100  mix set 1 get 1  timeout 500ms  until 28s
  - away: clients 3 at west  rate 50/s  keys uniform 100  mix set 1 get 1  timeout 500ms  until 28s
timeline:
  - 8s: partition east | west                       as cut  for 12s
always:
  - at most one node serves writes of a slot        # fails
finally:
  - reached view split
