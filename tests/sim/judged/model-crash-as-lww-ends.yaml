# A primary dies in the step in which it changes from lww to async. It runs lww again after its
# restart, and fetches what it has lost.
scenario: model crash as lww ends
version: 1
seed: 1078627
run: 11s
cluster:
  nodes: n1 n2 n3 n4 n5 n9 n10
  shards: {a: n1 n2 n3, b: n4 n5}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    voters: all
    heartbeat: 100ms
    sync-window-size: 4KiB
    lww-compare-every: 3s
    lww-conflicts-max: 8
    piece-size: 64B
  spares: n9 n10
disk:
  default: sync exp 1ms torn 0%
workload:
  - mixed: clients 2 rate 30/s keys uniform 60 mix strings 4 large 1 timeout 300ms retries 0 until 14.4s
timeline:
  - 1.1s: restart n1 n2 n3 n4 n5 with replication=lww
  - 3.4s: cut n4 -> n5 for 1.6s
  - 4.1s: isolate n4 with its clients for 1.5s
  - 6.6s: restart n1 n2 n3 n4 n5 with replication=async
  - 6.8s: stop n5 restart after 1.2s
  - 8.5s: hold n4 <-> n5 for 1.2s
  - 8.7s: crash n5 at note restart after 0s
always:
  - the data model explains every answer and the final data
