# A move ends while the third voter is cut off. The source then loses power, and restarts where it
# reaches only that voter.
#
# Source: a directed search.
#
# Shows: its disk had the deletion of the keys but not their new owner, so it took the slot back
# empty.
#
# Must hold: the moved keys stay.

scenario: source forgets a finished move
version: 1
source: a directed search
shows: its disk had the deletion of the keys but not their new owner, so it took the slot back empty
holds: the moved keys stay
seed: 290
run: 9072ms
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {coordination: epoch-vote, voters: primaries, node-timeout: 500ms, appendfsync: everysec, replication: async}
network:
  default: latency exp 500us
workload:
  - kv: clients 2 rate 300/s keys uniform 6 preload 6 only slots 0..0 mix set 2 del 1 get 1 from 2990ms until 3092ms
timeline:
  - 2000ms: isolate n3 for 1073ms
  - 3000ms: admin n2 CLUSTER MIGRATION IMPORT 0 0
  - 3069ms: disk slow n2 sync 200ms for 300ms
  - 3072ms: isolate n2 with their clients for 3s
  - 3072ms: power off n1 n2 restart after 0s
  - 7572ms: admin primaries CLUSTER SETSLOT 0 STABLE
settle:
  at: 6072ms
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - all slots served
