# A primary is restored from a backup of lww, and cannot reach its replica. The shard has since
# changed to async and opened a slot.
#
# Source: a directed search.
#
# Shows: a primary sends its table of open slots as soon as it leads.
#
# Must hold: it does not lead before it has heard its replica.

scenario: restored lww primary has no open slots
version: 1
source: a directed search
shows: a primary sends its table of open slots as soon as it leads
holds: it does not lead before it has heard its replica
seed: 35
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 500ms
    active-replica: yes
    coordination: raft
    appendfsync: always
    replica-validity: 2s
network:
  default: latency exp 5ms
workload:
  - kv: clients 2 rate 15/s keys unique only slots 6000..6003 mix set 2 get 2 del 1
timeline:
  - 1s:     kill n1 taking a backup restart after 0s
  - 1.3s:   migrate slots 6000..6003 from n3 to n1
  - 3.41s:  admin any CONFIG SET active-replica no
  - 4.086s: migrate slots 6000..6003 from n1 to n3 for 14ms
  - 8s:     kill n1 secretly restoring the backup restart after 0s
  - 8s:     cut n1 <-> n2 for 1.7s
always:
  - the data model explains every answer and the final data
