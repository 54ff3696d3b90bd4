# The log of one lww member has failed, and still has the keys of an exported slot. ADDSLOTS brought the slot back,
# and that member served a deleted key after a restart.
#
# Source: a review of the code.
#
# Shows: ADDSLOTS waits for the logs of all members.
#
# Must hold: the key stays deleted.

scenario: lww slot returns beside a failed log
version: 1
source: a review of the code
shows: ADDSLOTS waits for the logs of all members
holds: the key stays deleted
seed: 1
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, replication: lww, coordination: raft, appendfsync: always}
disk: {n4: size 1MB}
workload:
  - fill: clients 1 rate 1/s keys uniform 600 preload 600 value 1kB only slots 100..200 mix get 1 until 1s
timeline:
  - 1s: expect n1 answers SET b old
  - 3s: disk full n4 for 10ms
  - 3.001s: admin n1 SET {b}x 1
  - 5s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - 7s: expect n2 answers DEL b -> 1
  - 15s: admin n2 CLUSTER DELSLOTS 3300
  - 16s: admin n1 CLUSTER ADDSLOTS 3300
  - 20s: kill n1 restart after 5s
  - 20s: kill n4 restart after 100ms
  - 23s: expect n4 answers GET b -> CLUSTERDOWN
