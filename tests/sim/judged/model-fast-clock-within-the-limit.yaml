# A node starts with a fast clock that lww-clock-ahead still allows. Keys that it has hidden return
# when it corrects the clock.
scenario: model fast clock within the limit
version: 1
seed: 1100815
run: 20s
cluster:
  nodes: n1 n2
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    lww-clock-ahead: 5s
    coordination: raft
workload:
  - sites: clients 3 asks any member rate 60/s keys uniform 10 shared mix strings 3 hashes 2 counters 2 expiries 3
timeline:
  - 0s:  clock n1 wall jump 3s for 10s
  - 0s:  kill n1 restart after 0s
  - 10s: pause n1 for 0s
always:
  - the data model explains every answer and the final data
