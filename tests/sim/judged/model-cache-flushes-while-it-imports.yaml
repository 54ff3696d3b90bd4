# A flush at the target of an open slot need not take the keys of the source.
scenario: model cache flushes while it imports
version: 1
run: 5s
cluster:
  nodes: n1 n2
  settings: {node-timeout: 1s, replication: cache, failover: no}
workload:
  - old: clients 1  rate 1/s  keys uniform 8  preload 8  only slots 10925..10928  mix get 1
timeline:
  - 0s: admin n1 CLUSTER SETSLOT 10927 IMPORTING n2
  - 1.2s: admin n1 FLUSHALL ASYNC
  - 2s: stop n2 gracefully  restart after 0s
always:
  - the data model explains every answer and the final data
