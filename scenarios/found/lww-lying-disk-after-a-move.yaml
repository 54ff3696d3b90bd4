# A member of lww loses imported keys to a disk that lies, and then serves alone.
#
# Source: orrery hunt.
#
# Shows: the member cannot know that it lacks these keys.
#
# Must hold: the model explains its answers.

scenario: lww lying disk after a move
version: 1
source: orrery hunt
shows: a lying disk loses an import
holds: the model explains the loss
seed: 1..10
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    process-grace: 1s
    rank-delay: 100ms
    sync-window-size: 4KiB
    lww-compare-rate: 256KiB
    lww-absent-max: 4s
    coordination: raft

network:
  default: latency lognormal 500us p99 3ms

disk:
  default: sync exp 1ms

workload:
  - mixed: clients 2 rate 60/s keys uniform 20 only slots 8194..8257 mix hashes 2 expiries 1
  - log:   clients 2 rate 60/s keys unique timeout 300ms

timeline:
  - 1.289s: restart n1..n4 with replication=lww
  - 1.3s:   rebalance slots 8194..8209 to n1 strategy off-peak window 00:00-06:00 retries 2 delayed 29ms
  - 1.86s:  rebalance slots 8194..10194 to n3 strategy gradual
  - 2.1s:   power off n3 restart after 0s
  - 3s:     rebalance slots 8194..8257 to n1 strategy immediate concurrent 16384
  - 4.724s: fsync lies n4
  - 5.155s: rebalance slots 8194..8257 to n3 strategy immediate
  - 6s:     power off n4 restart after 1.2s
  - 6.6s:   corrupt any <-> any 5%
  - 7.52s:  power off n3

always:
  - the data model explains every answer and the final data
