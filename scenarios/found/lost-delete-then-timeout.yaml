# A cut-off primary deletes more keys than its backlog holds, and later writes to them time out.
#
# Source: the hunt, which took a lost delete for a lost value when a write had followed it.
#
# Shows: an incomplete ledger lacks deletes, whatever clients try with these keys afterwards.
#
# Must hold: the ledger lists every other lost write.
scenario: lost delete, then a timeout
version: 1
source: the hunt
shows: an incomplete ledger lacks deletes
holds: it lists every other lost write
seed: 1..20
run: 12s
cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  settings: {node-timeout: 2s, appendfsync: always, voters: all, backlog-size: 2KiB}
workload:
  - kv: clients 4  attached to n1  rate 200/s  keys uniform 200  preload 200  mix set 1 del 1  retries 0  timeout 100ms  until 5s
timeline:
  - 2s: isolate n1 with its clients  for 5s
  - 3s: pause n1  for 3s
finally:
  - writes lost >= 1
  - every lost write is in the ledger unless incomplete
