# A power cut takes an ADDSLOTS that nobody has heard of. Another primary adds the slot in that version.
#
# Source: the hunt.
#
# Shows: the judge took the lost claim for the valid one.
#
# Must hold: the keys of the real owner are no strays.

scenario: version of a lost claim repeats
version: 1
source: the hunt
shows: the judge took the lost claim for the valid one
holds: the keys of the real owner are no strays
seed: 1
run: 40s
cluster:
  nodes: n1..n3
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    slow-return: 1s
    lww-compare-every: 3s
    lww-absent-max: 4s
workload:
  - kv: clients 1 rate 10/s keys unique only slots 2..5 until 10s
timeline:
  - 0s:                     admin n1 CLUSTER DELSLOTS 4
  - 5.32s:                  admin n2 CLUSTER ADDSLOTS 4
  - 5.321s:                 power off n2
  - 7s:                     admin n3 CLUSTER ADDSLOTS 4
  - 9.265s:                 restart any with replication=async active-replica=no
settle:
  at: 8s
finally:
  - no key is outside its shard
