# Both nodes lose their disks after two elections. The new cluster uses the same epochs again.
scenario: all disks lost
version: 1
seed: 1
run: 10s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: lww
    slow-window: 2s
    replica-validity: 60s
    lww-absent-max: 1s
    lww-conflicts-max: 8
    voters: all
timeline:
  - 0s:   failover n2
  - 1.1s: failover n1
  - 2s:   kill n2 losing disk restart after 3s
  - 3s:   kill n1 losing disk restart after 0s
  - 6s:   disk full n2 for 3s
  - 6.5s: failover n2
  - 9.5s: failover n2
always:
  - at most one vote per voter and epoch
  - at most one owner per slot and version
