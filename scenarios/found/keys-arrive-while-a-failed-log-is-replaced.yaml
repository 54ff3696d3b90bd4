# A write of the target's log fails, and its disk has no room for a second snapshot. The target confirmed moved keys
# once the new log was synced, although recovery ignores that log. A restart lost them.
#
# Source: a review of the code.
#
# Shows: a target without a valid log takes no keys.
#
# Must hold: no acknowledged write is lost.

scenario: keys arrive while a failed log is replaced
version: 1
source: a review of the code
shows: a target without a valid log takes no keys
holds: no acknowledged write is lost
seed: 1
run: 30s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 3s, appendfsync: always}
workload:
  - old: clients 1 rate 200/s keys unique only slots 0..99 mix set 1 until 1s
timeline:
  - 3s: disk full n2 at snapshots
  - 3s: disk full n2 for 10ms
  - 3.001s: admin n2 SET c 1
  - 5s: migrate slots 0..99 from n1 to n2
  - 20s: kill n2 restart after 100ms
finally:
  - no acknowledged write is lost
