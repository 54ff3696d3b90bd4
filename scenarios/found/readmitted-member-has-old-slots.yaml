# A replica is cut off and forgotten. Slots leave its shard, and the shard changes to lww.
# When the replica was met again, it took writes for these slots until gossip brought it the new map.
scenario: readmitted member has old slots
version: 1
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 1s:    isolate n5 for 5s
  - 3s:    forget n5 on n1 n2 n3 n4
  - 3.5s:  rebalance slots 8192..8255 to n1 strategy immediate
  - 5s:    admin any CONFIG SET active-replica yes
  - 6s:    drop any -> n5 update 100% for 1s
  - 6s:    meet n5 via n3
always:
  - at most one node serves writes of a slot
finally:
  - all views agree
  - all slots served
