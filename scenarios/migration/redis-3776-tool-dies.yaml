# Redis #3776: the tool that moves slots dies between two of its steps, and then the source restarts.
#
# Source: redis issue 3776; valkey issue 1532 (redirections that go in circles).
#
# Shows: that a slot is on the move was known to the source's memory alone. After its restart it says of
# keys that have moved that they never were, and the target sends whoever asks back to it.
#
# Must hold: both ends and their replicas keep what is on the move. Every key can be read all the time,
# and whoever runs the tool again finishes the work.
#
# With `coordination: raft` the result differs: the source may learn of a commit some milliseconds before
# the target, which meanwhile sends a client back.
scenario: redis 3776, the tool dies
version: 1
source: redis 3776; valkey 1532
shows: a half-moved slot is forgotten, and its keys with it
holds: every key can be read, and another run of the tool ends the move
seed: 1..200
run: 50s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  slots: weights
  weights: {n1: 1}             # 82 slots, so that each has many keys and several steps
  settings: {node-timeout: 5s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 1ms

workload:
  - readers: clients 6  rate 600/s  keys uniform 8000  only shard a  preload 8000  mix get 100  timeout 5s  until 45s

timeline:
  - 2s: migrate slots 0..79 from n1 to n2    for 1ms..1500ms  as tool    # it dies at any step of any slot
  - when tool ends +200ms: kill n1 restart after 100ms
  - 10s: migrate slots 0..79 from n1 to n2   for 1ms..800ms   as second
  - when second ends +200ms: kill n1 restart after 3s                    # now its replica must know
  - when second ends +6s: kill n2 restart after 3s                       # and that of the target
  - 25s: migrate slots 0..79 from n1 to n2                    as last

settle:
  at: 40s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - within 15s of last: moves of slots are done
  - within 5s of settle: every slot has exactly one owner

finally:
  - hit rate >= 100%
  - availability >= 100%
  - keys lost = 0
  - redirects per request <= 1 after last

naive:
  - plant taken-untold fails: hit rate >= 100%
