# A member restarts twice within a second; another writes while its clock is fast. For tests/sim/report.sh.
scenario: restarts and new stamps
version: 1
run: 20s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings: {node-timeout: 2s, replication: lww}
timeline:
  - 1s: restart n2
  - 1900ms: restart n2
  - 4s: power off n1  restart after 1s
  - 4500ms: isolate n1  for 4s
  - 4500ms: clock n1 wall jump 300s
  - 7s: admin n1 SET k 1
