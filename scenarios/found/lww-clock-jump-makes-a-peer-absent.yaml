# The monotonic clock of a member jumps by more than lww-absent-max, so it takes its peer for absent
# for a moment. It then restarts.
#
# Source: a failure of the hunt.
#
# Shows: a peer can be absent for less than a second.
#
# Must hold: the judge allows the late writes that the member lists.

scenario: lww clock jump makes a peer absent
version: 1
source: a failure of the hunt
shows: a peer can be absent for less than a second
holds: the judge allows the late writes that the member lists
seed: 1
run: 3s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    coordination: raft
    backlog-size: 2KiB
    lww-absent-max: 4s
workload:
  - sites: clients 1 rate 10/s keys unique
timeline:
  - 1.1s: clock n2 mono jump 10s
  - 2s:   stop n2 restart after 0s
always:
  - every conflict is listed
