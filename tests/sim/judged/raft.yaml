# plant claims-unversioned
# A node that was cut off brings old owners of slots back by gossip, past the log.
scenario: raft
version: 1
run: 8s
cluster:
  nodes: n1..n3
  settings: {coordination: raft, node-timeout: 1s}
timeline:
  - 1s: isolate n1  for 4s
  - 3s: migrate slots 16000 from n3 to n2
always:
  - committed entries never change    # fails
finally:
  - leader changes >= 1
  - leader changes = 0                # fails
