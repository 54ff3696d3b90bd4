# The target's primary fails just after a move under lww. Its replica hides the slots until it takes
# over, which does not mean that the keys are gone.
scenario: model slot still hidden
version: 1
seed: 1079346
run: 16s
cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    slow-window: 500ms
    voters: all
    coordination: raft
network:
  default: latency lognormal 2ms p99 30ms loss 0.5%
workload:
  - sites: clients 3 pinned to n1 n2 n3 n4 rate 10/s keys uniform 40 only slots 8194..8257 shared mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 retries 0 timeout 300ms until 29.4s
  - big:   clients 1 rate 20/s keys uniform 5 only slots 8194..8257 mix set 1 value 20kB until 29.4s
timeline:
  - 1s:    kill n1 restart after 0s
  - 1.8s:  rebalance slots 8194..8209 to n1 strategy immediate concurrent 16384
  - 1.9s:  kill n2 restart after 2.4s
  - 3.8s:  power off n1 restart after 2.6s
  - 6.3s:  kill shard b restart after 2.8s
  - 9.1s:  kill n4 restart after 3.4s
  - 12.4s: kill n3 restart after 1.1s
  - 14.7s: power off n2 restart after 1.3s
always:
  - the data model explains every answer and the final data
