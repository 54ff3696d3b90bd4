# An `lww` member pauses its writes for its FORGET, and then gets CLIENT UNPAUSE. It acknowledged writes until it
# heard of the FORGET.
#
# Source: orrery hunt.
#
# Shows: CLIENT UNPAUSE does not end the pause of a member that leaves.
#
# Must hold: no acknowledged write is lost.

scenario: client unpause during a forget
version: 1
source: orrery hunt
shows: CLIENT UNPAUSE does not end the pause of a member that leaves
holds: no acknowledged write is lost
seed: 1
run: 5s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 2s, replication: lww, coordination: raft}
workload:
  - log: clients 4 asks any member rate 400/s keys unique until 3s
timeline:
  - 1s: forget n2 on n1
  - 1.03s..1.1s/10ms: admin n2 CLIENT UNPAUSE
finally:
  - acknowledged writes lost of log = 0
