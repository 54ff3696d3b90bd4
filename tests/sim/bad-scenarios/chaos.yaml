version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
chaos:
  during: 80s..100s
  evry: 2s
  every: exp
  keep: majority
  pick:
    - 3 x partiton halves
    - 2 x kill random 1 restart after exp 3s
