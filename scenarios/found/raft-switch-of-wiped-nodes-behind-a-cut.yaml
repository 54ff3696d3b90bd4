# Two of three nodes are wiped behind a cut, meet, and restart to switch to Raft
#
# Source: the hunt, shrunk.
#
# Shows: they founded a log without the third node, which had the data and a later epoch.
#
# Must hold: they wait for that seed, also after a restart.

scenario: raft switch of wiped nodes behind a cut
version: 1
source: the hunt, shrunk
shows: wiped nodes found a log without the survivor
holds: the switch waits for all seeds
seed: 1..10
run: 16s

cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  settings: {node-timeout: 500ms, voters: all}

workload:
  - kv: clients 1 rate 20/s keys uniform 20 mix set 1 until 1.5s

timeline:
  - 1s:    failover n2
  - 2s:    isolate n2 for 4s
  - 2.1s:  kill n1 n3 losing id restart after 100ms
  - 4s:    restart n1 n3 with coordination=raft
  - 8s:    restart n2 with coordination=raft
  - 9s:    forget old ids on any

always:
  - epochs never go down
