# Two of three members lose power, and one of them loses a delete that it had confirmed. It then
# writes the field again.
#
# Source: the hunt.
#
# Shows: the judge asks for a listed conflict, although the write followed the delete.
#
# Must hold: every conflict that docs/lww.md promises to list is listed.

scenario: lww write follows an unsynced delete
version: 1
source: the hunt
shows: the judge asks for a conflict that the manual leaves out
holds: every conflict is listed
seed: 5235296
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    process-evidence: no
    lww-compare-every: 3s
    lww-absent-max: 4s
    maxmemory: 250KiB
    maxmemory-policy: allkeys-lru
disk:
  default: sync exp 1ms
workload:
  - mixed:  clients 4 rate 10/s keys uniform 6 mix strings 4 large 1
  - sites:  clients 3 pinned to n1..n3 rate 30/s keys uniform 4 only slots 2..2 shared mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 copies 1 edits 1 timeout 300ms until 10s
  - kv:     clients 4 rate 60/s keys zipf 100 0.99 mix hset 5 hget 3 hdel 1 hgetall 1 timeout 300ms until 10s
  - warmed: clients 4 attached to n1..n3 rate 30/s keys uniform 20 only slots 2..65 mix strings 1 hashes 1 renames 1 transactions 1 timeout 1s until 10s
  - many:   clients 2 think exp 100ms keys uniform 40 batch 4 mix set 1 get 1 until 10s
  - log:    clients 2 attached to n1..n3 rate 60/s keys unique mix set 1 timeout 300ms until 10s
  - filler: clients 1 rate 30/s keys uniform 60 only slots 2..65 mix set 1 value 8kB until 10s
timeline:
  - 972ms: power off n3 tearing
  - 1s:    isolate n1
  - 1s:    power off n2 n3 restart after 0s
always:
  - every conflict is listed
