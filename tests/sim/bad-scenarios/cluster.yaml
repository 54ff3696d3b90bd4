version: 2
seed: 5..3
run: 0s
stop: sometimes
cluster:
  nodes: n1..n5 n3
  sites:
    n1: n2
    a: n1 n2
    b: n2 n7
  shards: 3 x 1 primary + 1 replica
  slots: evn
  wieghts: {n1: 5}
sed: 3
