# A primary is cut off with a client of its own, which must soon be refused: tests/sim/live_scenario.sh.
scenario: live cut
version: 1
seed: 1
run: 12s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings:
    node-timeout: 1s

workload:
  - kv:   clients 6  rate 200/s  keys unique  mix set 6 get 3 del 1  timeout 500ms  until 11s
  # A busy machine, too, must delete some keys of shard a before the cut.
  - gone: clients 4  rate 200/s  keys unique  only slots 0..5000  mix set 1 del 1  timeout 500ms  until 700ms
  - near: clients 1  attached to n1  rate 100/s  keys unique  mix set 1  timeout 500ms  until 11s

timeline:
  - 1s: isolate n1 with its clients     as cut
  - 6s: heal cut

settle:
  at: 8s

always:
  - at most one node serves writes of a slot
  - no deleted key returns

eventually:
  - within 3s of cut:      slots of shard a served
  - within 1500ms of cut:      n1 refuses writes
  - within 3s of heal cut:   n1 is a replica of n4
  - within 3s of heal cut:   all views agree

finally:
  - replicas converge
  - ownership changes = 1
  - n1 acknowledges no write between cut +1500ms and heal cut
  - every lost write is in the ledger
  - lost writes were acknowledged between cut -200ms and cut +1500ms
