# Twitter, August 2011: each client ejected cache hosts from its own ring. Popular users were cached in up to six
# places, and changes to profiles were reverted for months.
#
# Source: Dan Luu and Yao Yue, "A decade of major cache incidents at Twitter".
#
# Shows: clients disagree about the node of a key, and each node answers for any key. Here the maps differ because
# a flaky node is drained and filled again, and clients read the map at different times.
#
# Must hold: only the owner of a slot answers, and sends other clients on. No key has two copies, and no client
# reads an old value.
scenario: twitter 2011, divergent rings
version: 1
source: Dan Luu and Yao Yue, "A decade of major cache incidents at Twitter"
shows: clients with different maps keep different copies of a key
holds: each key has one copy, whatever map a client has
seed: 1..200
run: 20s

cluster:
  nodes: n1..n5
  use: {replication: cache}
  settings: {node-timeout: 2s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - profiles: clients 10  attached to n1..n5  rate 300/s  keys zipf 300 0.9  mix get 8 set 2  preload 300  timeout 150ms  retries 0  stale map

timeline:
  - 1s..17s/500ms: cut clients of random 1 <-> random 1  for 200ms
  - 3s: drain n5 strategy immediate
  - 9s: rebalance weight 1 of n5 strategy immediate
  - 13s: drain n2 strategy immediate

always:
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - slots moved >= 9800
  - history is linearizable per key
  - hit rate >= 100%
  - no key is outside its shard

naive:
  - plant owner-unchecked fails: no key is outside its shard
  - plant owner-unchecked fails: history is linearizable per key
