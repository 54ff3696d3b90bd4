# A primary is restored from a backup of lww while its replica is down. The replica returns and
# tells of the change to async.
#
# Source: a directed search.
#
# Shows: a status may arrive before the first probe.
#
# Must hold: the primary does not serve its old data.

scenario: restored primary hears the era before the offset
version: 1
source: a directed search
shows: a status may arrive before the first probe
holds: the primary does not serve its old data
seed: 926
run: 10s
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
  - kv: clients 1 rate 10/s keys uniform 8 only slots 6000..6003 mix set 1 get 1
timeline:
  - 1s:    rebalance slots 6000..6003 to n1 strategy immediate
  - 1.02s: admin any CONFIG SET active-replica no
  - 1.04s: kill n1 taking a backup restart after 0s
  - 4.98s: kill n2 restart after 1.52s
  - 5s:    kill n1 secretly restoring the backup restart after 0s
always:
  - the data model explains every answer and the final data
