# A member renews the stamps of writes that another one already has.
#
# Source: the hunt, shrunk.
#
# Shows: A power cut takes the record of an incarnation that began under a fast clock. The member must
# outgrow it later, and a peer listed conflicts of writes with themselves.
#
# Must hold: Each listed conflict is between two different writes.

scenario: restamp of a shared write
version: 1
source: the hunt, shrunk
shows: new stamps for writes that a peer has
holds: no write conflicts with itself
seed: 887296
run: 12s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    heartbeat: 50ms
    slow-return: 3s
    coordination: raft

network:
  default: latency normal 5ms 1ms

clocks:
  default: skew uniform -50ms 50ms drift normal 0ppm 100ppm

disk:
  default: sync exp 10ms torn 0%

workload:
  - old:   clients 1 rate 2/s keys uniform 100 preload 100 mix get 1 value 16B until 11.958s
  - mixed: clients 4 rate 30/s keys uniform 20 mix strings 2 renames 1 transactions 2 timeout 300ms until 11.958s
  - all:   clients 6 pinned to n1 n2 n3 rate 10/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 11.958s

timeline:
  - 0s:     cut n2 -> n1 for 1.592s
  - 1.168s: failover n2
  - 0s:     failover n2
  - 1.177s: partition n1 n3 | n2 for 2.416s
  - 1.465s: kill n1 restart after 2.697s
  - 2.117s: clock n3 drift 9000ppm for 2.104s
  - 3.272s: cut inbound of n1 for 1.877s
  - 3.393s: failover n2
  - 3.552s: failover n2
  - 4.18s:  failover n3
  - 4.186s: failover n3
  - 4.298s: cut n2 -> n3 for 2.198s
  - 4.346s: clock n1 wall jump -1.647770045s for 629ms
  - 4.346s: clock n2 wall jump -1.10664577s for 629ms
  - 4.346s: clock n3 wall jump -895.620747ms for 629ms
  - 4.426s: failover n3
  - 4.615s: failover n2
  - 4.743s: failover n3
  - 4.858s: power off n2 restart after 1.518s
  - 4.941s: failover n3
  - 4.944s: rebalance plan
  - 4.966s: cut outbound of n1 for 42ms
  - 5.268s: failover n1
  - 5.455s: clock n3 wall jump 41.264430412s for 2.025s
  - 5.457s: cut n1 -> n2 for 2.416s
  - 5.905s: rebind n3 to a new address
  - 6.015s: failover n3
  - 6.302s: cut n1 -> n1 for 2.969s
  - 6.302s: kill n1 restart after 4.369s
  - 6.989s: power off n3 restart after 2.771s
  - 7.728s: failover n2
  - 7.731s: failover n3
  - 7.739s: failover n2

settle:
  at: 10.958s

always:
  - every conflict is listed
