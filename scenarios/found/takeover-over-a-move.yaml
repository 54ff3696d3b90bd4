# A former primary takes over from a successor that it never followed, and restarts before it serves.
#
# Source: the hunt.
#
# Shows: the successor had given slots away without the former primary's last writes. After its
# restart that node did not remember this, dropped its keys of these slots, and listed none.
#
# Must hold: the lost writes are in the ledger.

scenario: takeover over a move, and a restart
version: 1
source: the hunt
shows: writes in slots that moved meanwhile vanish unlisted
holds: they are in the ledger
seed: 1..200
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always}

workload:
  - log: clients 1  rate 50/s  keys unique  only shard a  mix set 1  timeout 300ms  until 2s
  - old: clients 1  rate 50/s  keys uniform 100  preload 100  only shard a  mix del 1  timeout 300ms  from 1s  until 2s

timeline:
  - 1s:   cut n1 <-> n2  for 6s
  - 2s:   kill n1  restart after 3s
  - 3s:   rebalance slots 0..2999 to n3 strategy immediate
  - 5900ms: isolate n1  for 1100ms
  - 6s:   failover n1 takeover
  - 6200ms: restart n1

finally:
  - acknowledged writes lost >= 1
  - every lost write is in the ledger
