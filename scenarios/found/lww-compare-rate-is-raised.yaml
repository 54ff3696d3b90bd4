# A member of lww fetches large values at a very low lww-compare-rate. An operator lifts the limit.
#
# Must hold: the comparison goes on at once.
scenario: lww compare rate is raised
version: 1
source: a sweep with a node that stays dead
shows: the member keeps the pause of the old rate
holds: the members converge
seed: 1..3
run: 20s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 1s, replication: lww, lww-compare-rate: 1KiB, backlog-size: 1KiB}
timeline:
  - 1s: kill n2 restart after 2s
  - 2s: admin n1 SETRANGE a 900000 x
  - 2.1s: admin n1 SETRANGE b 900000 x
  - 10s: admin any CONFIG SET lww-compare-rate 0
  - 15s: admin n1 SET c 1
  - 19s: expect n2 answers GET c -> 1
finally:
  - replicas converge
