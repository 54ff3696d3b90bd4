# All nodes start with different times, and their hosts are corrected later.
#
# Source: the hunt.
#
# Shows: the cluster keeps two times for good, because neither is that of the hosts.
#
# Must hold: the nodes agree on one time, so a key expires on all members together.

scenario: four nodes start with four times
version: 1
source: the hunt
shows: the cluster keeps two times for good, because neither is that of the hosts
holds: the nodes agree on one time, so a key expires on all members together
seed: 1..50
run: 22s
cluster:
  nodes: n1..n4
  shards: {a: n1 n3, b: n2 n4}
  settings: {node-timeout: 500ms, replication: lww, voters: all}
timeline:
  - 1s: partition n1 | n2 | n3 | n4 for 7s
  - 1s: kill n1..n4 restart after 1s
  - 1.5s: clock n2 wall jump 20s for 5s
  - 1.5s: clock n3 wall jump 1000s for 5s
  - 1.5s: clock n4 wall jump 3000s for 5s
  - 20s: expect n1 answers SET b 1 EX 60
  - 21s: expect n3 answers GET b -> 1
