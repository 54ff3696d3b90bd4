# A primary fails as it changes to lww. One replica hears neither it nor its successor, which is then cut
# off.
#
# Source: a directed trial.
#
# Shows: That replica can be elected next, and knows nothing of the change.
#
# Must hold: The successor does not begin lww without the agreement of that replica, so no write is lost.

scenario: successor waits for a replica that hears nobody
version: 1
source: a directed trial
shows: a replica hears of the change to lww from nobody
holds: the successor does not begin lww without it
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: everysec, voters: all}

network:
  default: latency 20ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s

timeline:
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1075ms: cut n1 n2 -> n3 for 4s
  - 1145ms: power off n1 restart after 4s
  - when n2 traces promoted +500ms: isolate n2 for 3s once

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot

finally:
  - all slots served
  - replication of shard a is lww
