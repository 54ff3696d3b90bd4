# An operator forgets a member of lww while clients write to it, as redis-cli's del-node does.
# Another member is told to follow another shard.
#
# Source: a trial on real nodes.
#
# Shows: the member acknowledged writes until it heard of the command, and the others refused them.
#
# Must hold: each command waits until the member has paused and passed on its writes.

scenario: running lww member is forgotten
version: 1
source: a trial on real nodes
shows: a member accepts writes until it hears that it is forgotten
holds: no acknowledged write is lost
seed: 2
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, replication: lww}
network:
  default: latency normal 5ms 1ms
workload:
  - log: clients 8  pinned to n4  rate 100/s  keys unique  only slots 0..9  mix set 1  from 2s until 5s
  - busy: clients 40  pinned to n6  rate 1500/s  keys unique  only slots 16000..16009  mix set 1  from 5.8s until 6.3s
timeline:
  - 4s: forget n4 on n2
  - 6s: admin n6 CLUSTER REPLICATE n2
finally:
  - acknowledged writes lost = 0
