# A member of lww is forgotten behind a cut. Its primary changes to async, restarts, and applies the
# FORGET from its log again.
#
# Source: orrery hunt.
#
# Shows: the model dates the FORGET anew, and expects the async writes at the forgotten member.
#
# Must hold: the model explains every answer.

scenario: forget is applied again at a boot
version: 1
source: orrery hunt
shows: the model dates the FORGET anew, and expects the async writes at the forgotten member
holds: the model explains every answer
seed: 3401877
run: 10s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    coordination: raft
    unsafe-promotion: yes
    lww-compare-every: 3s
workload:
  - mixed: clients 2 rate 30/s keys uniform 6 only slots 2..2 mix hashes 2 expiries 1 timeout 1s retries 0 until 5.9s
timeline:
  - 1s:   isolate n2 for 1.5s
  - 1.3s: restart n1 with replication=async active-replica=no
  - 2s:   forget n2 on n1
  - 2.3s: power off n1 n2 tearing at byte seed restart after 100ms
  - 2.3s: crash n1 at admin restart after 1.3s
  - 2.5s: meet n2 via n1
always:
  - the data model explains every answer and the final data
