version: 1
like: redis
run: 5s
cluster:
  nodes: n1 n2
  slots: {n1: 0..99, n2: 101..16383}
  settings: {appendonly: never, cluster-replica-validity-factor: -1}
