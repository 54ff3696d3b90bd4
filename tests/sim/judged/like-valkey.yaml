# Valkey waits out the node timeout for a dead process, stops all shards while one has no primary, and lets a primary
# that restarts without its data empty its replica. With `like: orreryd` five of the lines fail.
scenario: like valkey
version: 1
like: valkey
seed: 1
run: 16s
cluster:
  nodes: n1..n7
  shards: {a: n1 n4, b: n2 n5, c: n3 n6, d: n7}
  hosts: {left: n1 n6}
  slots: {a: 0..99 16383, b: 100..8000, c: 8001..16000, d: 16001..16382}
  settings:
    cluster-node-timeout: 1000
    n2: {appendonly: no}
workload:
  - first: clients 1  rate 50/s  keys unique  only shard b  mix set 1  timeout 200ms
timeline:
  - 1s: kill left
  - 1900ms: expect n4 is a replica
  - 3500ms: expect n4 is primary
  - 5s: kill n2  restart after 100ms
  - 6500ms: expect n2 refuses writes
  - 9s: kill n7  restart after 2500ms
  - 11400ms: expect cluster state is fail in view of n2
  - 11900ms: expect n7 is failed in view of n2
  - 15s: expect cluster state is ok in view of n2
finally:
  - n6 is down
  - no promotion of n5
  - writes lost >= 200
  - every lost write is in the ledger # fails
