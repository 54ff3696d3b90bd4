# Nodes that restart or are cut off have the same map as the others, after the same entry.
scenario: raft holds
version: 1
run: 8s
cluster:
  nodes: n1..n3
  settings: {coordination: raft, node-timeout: 1s}
timeline:
  - 1s: isolate n1  for 4s
  - 3s: migrate slots 16000 from n3 to n2
  - 6s: restart n3
always:
  - committed entries never change
