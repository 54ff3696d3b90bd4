# One of two primaries is drained. With its last slots it loses its vote, but the hand-over still needs a majority of
# the previous voters. The target did not ask it, and writes waited for the next heartbeat. Both nodes also
# missed that majority in the state of the cluster, which stayed `fail` for good.
scenario: the last primary but one is drained
version: 1
shows: the last hand-over of a drain stops writes for seconds
holds: it is as short as the others
seed: 1..200
run: 6s
cluster:
  nodes: n1..n2
  settings: {node-timeout: 15s, require-full-coverage: yes}
workload:
  - kv: clients 2  rate 100/s  keys uniform 300  preload 300  mix set 1 get 1
timeline:
  - 2s: drain n1 strategy immediate
always:
  - at most one node serves writes of a slot
finally:
  - rebalance is done
  - write pause <= 10ms
  - redirects per request <= 1
  - availability >= 100%
  - no acknowledged write is lost
