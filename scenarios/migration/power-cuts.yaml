# Machines lose power while slots move, and with it what their disks had not synced; they are back at
# once.
scenario: power cuts while slots move
version: 1
source: random files of faults; what an owner wrote down of the others is older than the last slots that it gave away
shows: an owner that returns thinks that slots are its own which it gave away, drops their keys when it hears better, and with that write leaves the history of its replica, which has more; hundreds of writes are dropped
holds: whoever has more takes over, and what was on a disk is not lost

seed: 1..200
run: 40s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 3s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 1ms

disk: sync exp 5ms

workload:
  - writers: clients 12  rate 400/s  keys uniform 6000  only shard a  preload 6000  mix set 60 get 30 del 10  timeout 5s  until 25s

timeline:
  - 3s: migrate slots 0..399 from n1 to n2
  - 4s +-500ms: kill n1 losing unsynced    restart after 1ms     as first
  - 7s +-500ms: kill n2 losing unsynced    restart after 20ms    as second

settle:
  at: 25s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - within 5s of settle: all views agree
  - within 5s of settle: every slot has exactly one owner
  - within 10s of settle: moves of slots are done
  - within 5s of settle: replicas converge

finally:
  - no acknowledged write is lost unless unsynced
  - acknowledged writes lost <= 20
