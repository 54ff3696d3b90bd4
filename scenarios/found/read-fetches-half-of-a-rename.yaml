# A read at level `all` fetches one key of a RENAME, whose lww member then loses power.
#
# Source: a directed trial.
#
# Shows: the value is under neither name.
#
# Must hold: the key leaves only when the whole command is on disk.

scenario: read fetches half of a rename
version: 1
source: a directed trial
shows: the value is under neither name
holds: the key leaves only when the whole command is on disk
seed: 1
run: 31s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replicas
  settings: {active-replica: yes, node-timeout: 2s, backlog-size: 4KiB}
network:
  default: latency 1ms
finally:
  - replicas converge
timeline:
  - 1s: expect n1 answers SET {b}a 1
  - 5s: kill n2 restart after 5.3s
  - 10.1s: expect n1 answers SETRANGE pad 9000 x
  - 10.2s: expect n1 answers RENAME {b}a {b}b
  - 9s: disk slow n1 sync 300ms
  - 10.35s: expect n2 answers LWW READ ALL, GET {b}a -> *
  - 10.370s: power off n1 restart after 1s
  - 30s: expect n1 n2 answer EXISTS {b}a {b}b -> 1
