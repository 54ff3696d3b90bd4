# Valkey #1018: three of seven primaries die in the same ten milliseconds.
#
# Source: redis #5857 (one shard came back a minute late), valkey #1009, #1018, the flaky test of
# #1640.
#
# Shows: two replicas ask for votes in the same epoch, the votes split, and the loser waits for a
# whole new attempt, four node timeouts.
#
# Must hold: all three shards are served again within FO, ranks 0 to 2, and no attempt expires.
#
# With `coordination: raft` the result differs: the three primaries are three of the five voters, so
# no shard is served until one of them returns.

scenario: valkey 1018, mass primary kill
version: 1
source: redis 5857, valkey 1009, 1018, 1640
shows: candidates of several shards collide in one epoch and wait
holds: all shards are back in time, and no attempt expires
seed: 1..500
run: 80s

cluster:
  nodes: n1..n14
  shards: 7 x 1 primary + 1 replica
  settings:
    node-timeout: 5s

network:
  default: latency lognormal 500us p99 3ms   loss 0.01%
  clients: latency 500us

workload:
  - kv: clients 20  rate 300/s  keys unique  mix set 7 get 3  timeout 1s

timeline:
  - 20s +-5ms: power off n1 n2 n3      as crash    # their hosts are silent

settle:
  at: 60s
  leave down: yes

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - at most one winner per epoch
  - at most one vote per voter and epoch
  - epochs never go down
  - messages in flight <= 50000
  - bytes queued per link <= 64MB

eventually:
  - within 10.5s of crash +5ms:  slots of shard a served
  - within 11s of crash +5ms:    slots of shard b served
  - within 11.5s of crash +5ms:  slots of shard c served
  - within 20s of crash:    all views agree
  - within 1s of settle:    all requests succeed for 10s

finally:
  - failover time <= 11.5s
  - expired attempts = 0
  - ownership changes = 3
  - every lost write is in the ledger
  - lost writes were acknowledged between crash -200ms and crash +10ms

naive:
  - plant all-stand-at-once fails: expired attempts = 0
  - plant vote-twice fails: at most one winner per epoch
