# One of two voters loses its id, so nobody can declare the old one failed.
scenario: waits for an old id
version: 1
seed: 1
run: 20s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    require-full-coverage: yes
    rank-delay: 0ms
workload:
  - fading: clients 1 rate 4/s keys unique
timeline:
  - 1s: kill n1 losing id restart after 0s
eventually:
  - within 1900ms of 17436ms: every wait has a cause
