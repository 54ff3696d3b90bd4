scenario: snapshot without its log
version: 1
source: orrery hunt
shows: after a disk error the new snapshot is stored and the new log is not, and the node is killed
holds: it still has its old files, and starts
seed: 1..40
run: 8s
cluster:
  nodes: n1
  settings: {node-timeout: 1s}
workload:
  - kv: clients 1  rate 20/s  keys uniform 20  mix set 1
timeline:
  - 1s: disk errors n1 50%  for 3s
  - 3500ms: kill n1  restart after 1s
eventually:
  - within 2s of 5s: all slots served
