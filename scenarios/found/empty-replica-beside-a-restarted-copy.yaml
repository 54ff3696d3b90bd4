# A new replica follows a primary that has lost its data. That primary is then lost for good.
#
# Source: the hunt, shrunk.
#
# Shows: the only copy is at a replica that has restarted, and so does not stand.
#
# Must hold: the empty replica is not elected.

scenario: empty replica beside a restarted copy
version: 1
source: the hunt, shrunk
shows: an empty replica that is in step with its primary
holds: the copy stays
seed: 1..10
run: 51s

cluster:
  nodes: n1..n4
  shards: {a: n1..n3, b: n4}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    coordination: raft
    require-full-coverage: yes
    backlog-size: 16KiB
    lww-conflicts-max: 8
    voters: all

workload:
  - kv: clients 2 retries 0 rate 15/s keys uniform 4 only slots 0..0 timeout 200ms mix set 3 get 2 del 1 until 20s

timeline:
  - 0s:    isolate n4 for 10s
  - 0s:    power off n3 losing id restart after 8.5s
  - 1.5s:  kill n1 losing data restart after 8.5s
  - 8.3s:  rebind n2 to address of n3
  - 8.3s:  rebind n3 to a new address
  - 10s:   partition n1 | n2 for 2s
  - 10s:   pause n4 for 10s
  - 10.1s: power off n1 losing id restart after 0s
  - 10.9s: pause n2 for 5.8s

always:
  - the data model explains every answer and the final data
