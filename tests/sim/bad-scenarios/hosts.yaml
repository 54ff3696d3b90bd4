version: 1
like: keydb
run: 5s
cluster:
  nodes: n1..n3
  zones: {east: n1}
  hosts: {east: n1, n2: n2, far: n9}
  slots: {n1: 0..99 100-200, n2: 99..16384, n3: 50, n4: 7}
  settings: {cluster-node-timeout: 5, repl-timout: 60}
