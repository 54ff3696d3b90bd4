# Slots move to a shard of one node, and that loses power: what it had not synced is gone, though
# it was on the disk of the node that it came from, which deleted it.
scenario: the taker has no replica
version: 1
source: power cuts while slots move
shows: keys that were synced long ago are lost by one power cut, in no ledger
holds: a shard without a replica has them on its disk before the source deletes them
seed: 1..200
run: 20s

cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2, c: n3 n5}
  settings: {node-timeout: 3s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 1ms

disk: sync exp 5ms

workload:
  - writers: clients 12  rate 400/s  keys uniform 3000  only shard a  preload 3000  mix set 60 get 30 del 10  timeout 5s  until 7s

timeline:
  - 3s: migrate slots 0..299 from n1 to n2
  - 4s +-500ms: kill n2 losing unsynced        restart after 20ms

settle:
  at: 8s

always:
  - at most one node serves writes of a slot

finally:
  - every slot has exactly one owner
  - no acknowledged write is lost unless unsynced

naive:
  - plant moved-unreplicated fails: no acknowledged write is lost unless unsynced
