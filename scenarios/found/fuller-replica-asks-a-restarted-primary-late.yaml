# A primary returns from a power cut without its last writes. The connection of its fuller replica takes seconds to
# recover, and the other replica asks first.
#
# Source: the hunt.
#
# Shows: the primary waits for the fuller replica as long as that one answers.
#
# Must hold: no acknowledged write is lost.

scenario: fuller replica asks a restarted primary late
version: 1
source: the hunt
shows: the primary waits for the fuller replica as long as that one answers
holds: no acknowledged write is lost
seed: 6482021
run: 33367ms
cluster:
  nodes: n1..n6
  shards: {a: n1..n3, b: n4..n6}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    rank-delay: 100ms
    failover: no
    backlog-size: 2KiB
network:
  default: latency uniform 1ms 30ms
disk:
  default: sync exp 10ms  torn 50%  unordered 50%
clocks:
  default: skew uniform -50ms 50ms
workload:
  - kv:        clients 2 retries 0 rate 15/s keys uniform 4 only slots 0..0 timeout 200ms mix strings 1 renames 1 transactions 1 until 17367ms
  - log:       clients 6 asks any member rate 120/s keys unique mix set 1 timeout 1s until 17367ms
  - wide:      clients 1 rate 40/s keys uniform 30 mix set 1 value 10kB timeout 1s until 17367ms
timeline:
  - 100ms:   admin any CONFIG SET cluster-node-timeout 1000
  - 1992ms:  latency n4 -> n6 400ms  for 675ms
  - 2367ms:  admin n4 CLIENT PAUSE 2000 WRITE
  - 2526ms:  power off n4  restart after 4000ms..7000ms
settle:
  at: 16367ms
finally:
  - no acknowledged write is lost
