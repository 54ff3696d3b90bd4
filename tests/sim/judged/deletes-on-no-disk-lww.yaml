# A power cut of all nodes undoes the last deletes. No client reads these keys afterwards.
scenario: deletes on no disk
version: 1
run: 6s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww, node-timeout: 1s, appendfsync: no}
workload:
  - kv: clients 1  rate 40/s  keys uniform 200  preload 200  mix del 1  from 1500ms  until 2500ms
timeline:
  - 500ms: admin n1 n2 SAVE
  - 2500ms: power off n1 n2  restart after 100ms
always:
  - no deleted key returns                          # fails
finally:
  - no acknowledged write is lost unless unsynced
