# A founder loses its disk just after one voter has got the first entry.
#
# Source: a directed search.
#
# Shows: That voter has said before that it has no entry, and so have all others.
#
# Must hold: The other voters ask again before they give up the log, so that voter is elected.

scenario: voter gets the first entry late
version: 1
source: a directed search
shows: one voter gets the first entry after it has reported an empty log
holds: the others keep the log
seed: 5040
run: 16s

cluster:
  nodes: n1..n7
  shards: {a: n1 n2 n3, b: n4 n5, c: n6}
  spares: n7
  settings: {node-timeout: 500ms, appendfsync: always, coordination: epoch-vote, replication: async}

network:
  default: latency normal 20ms 1ms

disk:
  default: sync exp 20ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix hashes 2 counters 2 transactions 1 retries 0 timeout 300ms until 6s
  - b: clients 1 rate 20/s keys uniform 20 preload 20 only slots 9000..9003 mix set 2 del 1 get 2 until 6s

settle:
  at: 6s

timeline:
  - 1000ms: restart any with coordination=raft
  - 1477ms: join n7 as replica of shard a
  - 1595ms: power off n1 losing disk restart after 0ms
  - 1612ms: hold n5 -> any for 2500ms

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot
  - at most one owner per slot and version

finally:
  - all slots served
  - all views agree
