# A primary loses its last writes in a power cut, just after the Raft log has allowed the change to lww.
#
# Source: a random search.
#
# Shows: The primary must complete the change before it serves, but its replicas have more data.
#
# Must hold: It hands over, and does not begin lww with the older data.

scenario: primary loses writes as lww is allowed
version: 1
source: a random search
shows: a primary that must complete the change to lww is behind its replicas
holds: it hands over first
seed: 32299
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: no, voters: all, coordination: raft}

network:
  default: latency normal 5ms 1ms

disk:
  default: sync exp 20ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s
  - b: clients 1 rate 20/s keys uniform 20 preload 20 only slots 9000..9003 mix set 1 del 1 get 2 until 7s

timeline:
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 990ms: migrate slots 0..0 from n1 to n4
  - 1014ms: power off n1 restart after 20ms
  - 1015ms: kill n1 losing config restart after 0s
  - 1037ms: cut n1 -> n2 n3 for 1500ms
  - when n2 traces promoted +0ms: cut n2 -> n3 for 3000ms once
  - when n3 traces promoted +0ms: cut n3 -> n2 for 3000ms once
  - when n2 traces promoted +1ms: admin n2 CONFIG SET active-replica no once
  - when n3 traces promoted +1ms: admin n3 CONFIG SET active-replica no once
  - when n2 traces promoted +5ms: pause n2 for 100ms once
  - when n3 traces promoted +5ms: pause n3 for 100ms once

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot
