# The owner of a half-moved slot dies, and the target has copies of keys that were not handed over yet.
#
# Source: found by nodes that are killed while slots move (tests/live/live_kills.py). Gray, "Notes on Data
#   Base Operating Systems", 1978: whoever coordinates two ends must not forget what they are to decide.
#
# Shows: what n2 has to say does not arrive at n1, which dies. Its successor n6 knows of no transfer, and
# deletes keys as clients wish, while n2 cannot be reached. After the heal n2 asks for its copies, hears
# that n6 has no such keys, and takes them for keys that have moved: they are back.
#
# Must hold: a slot that is on the move is served by a successor when the target has compared itself with
# him. Others are served all the time.
scenario: copies left behind
version: 1
source: found by nodes that are killed while slots move
shows: a deleted key returns from the other end of a move
holds: a successor serves a half-moved slot when no copy is left of what it has

seed: 1..200
run: 40s

cluster:
  nodes: n1..n10
  shards: 5 x 1 primary + 1 replica
  slots: weights
  weights: {n1: 1}             # 82 slots
  settings: {node-timeout: 3s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 1ms

workload:
  - writers: clients 12  rate 1000/s  keys uniform 1000  only shard a  preload 1000  mix set 30 get 40 del 30  timeout 5s  until 30s

timeline:
  - 2s: migrate slots 0..79 from n1 to n2
  - 2.2s +-100ms: cut n2 -> n1     for 1s   as deaf
  - when deaf begins +100ms: kill n1       restart after 12s
  - when deaf begins +100ms: cut n2 <-> n6   for 8s

settle:
  at: 25s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - no deleted key returns

eventually:
  - within 5s of settle: all views agree
  - within 5s of settle: every slot has exactly one owner
  - within 10s of settle: moves of slots are done
  - within 5s of settle: replicas converge

finally:
  - every lost write is in the ledger
  - no acknowledged write is lost

naive:
  - plant copies-forgotten fails: no deleted key returns
