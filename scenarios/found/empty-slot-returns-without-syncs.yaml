# An empty slot moves away while the source's replica lags, and nothing else syncs the source's log.
#
# Source: orrery hunt --set coordination=raft.
#
# Shows: the source waits for a sync that it never starts, and so refuses the slot for good.
#
# Must hold: the slot moves back.

scenario: empty slot returns without syncs
version: 1
source: orrery hunt --set coordination=raft
shows: a former owner waits for a sync that it never starts
holds: moves of slots are done
seed: 1..10
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings: {node-timeout: 5s, appendfsync: no, voters: all}
network:
  n2 <-> n3: latency 20ms
workload:
  - kv: clients 3 rate 300/s keys uniform 20 only slots 9000..9000 mix set 1 until 3s
timeline:
  - 1s: rebalance slots 12288..12351 to n1 strategy immediate
  - 4s: migrate slots 12288..12288 from n1 to n2
finally:
  - moves of slots are done
