# The target of a move under lww fails over, and its old primary has keys that the new one lacks.
#
# Source: the hunt, shrunk.
#
# Shows: these keys reached the new primary after it had cleaned up, and stayed for good.
#
# Must hold: a primary deletes keys of other shards whenever they arrive.

scenario: late keys of a failed import
version: 1
source: the hunt, shrunk
shows: keys of a failed import reach the new primary late
holds: no key stays outside its shard
seed: 846404
run: 36461ms

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7 n8
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    max-voters: 4
    slow-return: 3s
    lww-absent-max: 4s
    coordination: raft
  spares: n7 n8

workload:
  - all: clients 6 attached to n1 n2 n3 n4 n5 n6 asks nearest member rate 60/s keys uniform 10 only slots 2..65 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 7961ms

timeline:
  - 1166ms:                                clock best replica of shard a wall jump -3600s..3600s for 1075ms..5000ms
  - 1166ms:                                kill best replica of shard a restart after 1075ms
  - 1311ms:                                kill primary of shard a restart after 665ms
  - 1341ms:                                rebalance slots 2..2002 to n4 strategy immediate retries 2
  - 1816ms:                                pause primary of shard a for 1058ms
  - 1862ms:                                failover best replica of shard a force
  - 2392ms:                                isolate best replica of shard b for 1305ms
  - 2457ms:                                admin n5 CONFIG SET active-replica no
  - 2462ms:                                cut primary of shard b <-> any except shard b for 53ms
  - 2596ms:                                rebalance slots 2..65 to n4 strategy immediate concurrent 16384 retries 2
  - 3144ms:                                clock best replica of shard b wall jump -3600s..3600s for 1ms
  - 3301ms:                                rebalance by load weight 2 of n5 strategy immediate retries 2
  - 3518ms:                                admin n1 n2 n3 n4 n5 n6 CONFIG SET active-replica no
  - 3563ms:                                kill primary of shard b restart after 876ms
  - 3872ms:                                cut primary of shard a -> best replica of shard a for 1348ms
  - 4204ms:                                clock best replica of shard a wall jump -2s..2s for 2ms
  - 4215ms:                                admin n1 n2 n3 n4 n5 n6 CONFIG SET active-replica no
  - 4219ms:                                kill primary of shard a restart after 823ms
  - 4315ms:                                power off primary of shard b restart after 1157ms
  - 5077ms:                                partition n2 n4 | n1 n3 n5 n6 for 1263ms
  - 5078ms:                                clock n5 drift -9000ppm for 2ms
  - when move reaches handing-over +300ms: cut outbound of n4 for 428ms once
  - 8461ms..11461ms/1500ms:                rebalance change strategy immediate
  - 8462ms:                                restart any with replication=async active-replica=no

settle:
  at: 6961ms

finally:
  - no key is outside its shard
