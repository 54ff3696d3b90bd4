# Machines lose power while slots move, one after the other, and again before the first has anything
# of its own time on disk.
scenario: power cuts in a row while slots move
version: 1
source: random files of faults
shows: a primary returns with just what it had when it was elected, and its replica drops all that came since, keys of other shards among it
holds: nothing is lost that one of them has
seed: 1..200
run: 22s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 3s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 1ms

disk: sync exp 5ms

workload:
  - writers: clients 12  rate 400/s  keys uniform 3000  only shard a  preload 3000  mix set 60 get 30 del 10  timeout 5s  until 10s

timeline:
  - 3s: migrate slots 0..249 from n1 to n2
  - 4s   +-300ms: kill primary of a losing unsynced  restart after 20ms
  - 4.7s +-300ms: kill primary of b losing unsynced  restart after 300ms
  - 5.4s +-300ms: kill primary of b losing unsynced  restart after 20ms
  - 6.1s +-300ms: kill primary of a losing unsynced  restart after 300ms
  - 6.8s +-300ms: kill primary of a losing unsynced  restart after 20ms
  - 7.5s +-300ms: kill primary of b losing unsynced  restart after 300ms
  - 8.2s +-300ms: kill primary of b losing unsynced  restart after 20ms

settle:
  at: 16s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - within 5s of settle: all views agree
  - within 5s of settle: every slot has exactly one owner
  - within 5s of settle: replicas converge

finally:
  - no acknowledged write is lost unless unsynced
  - every lost write is in the ledger unless unsynced
