# An absent member's write outlasts a later value that has expired.
#
# Source: the hunt, shrunk.
#
# Shows: A member is absent for longer than lww-absent-max. The other one writes the key again, and
# drops it when it expires. The older value then returns, as docs/lww.md says.
#
# Must hold: The ledger check accepts this for an expired value as for a delete.

scenario: dropped expiry and absent write
version: 1
source: the hunt, shrunk
shows: an expired value that was dropped after lww-absent-max
holds: the check accepts the documented loss
seed: 1
run: 130s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: async
    active-replica: yes
    coordination: raft
    voters: all
    lww-absent-max: 1s

workload:
  - kv: clients 2 rate 30/s keys uniform 100 only slots 2..65 mix set 4 get 5 expire 1 timeout 1s value 2kB until 40s

timeline:
  - 5s:  cut n1 -> n2 for 15s
  - 10s: kill n1 restart after 30s

settle:
  at: 40s

finally:
  - every lost write is in the ledger
