# A power cut brings back a snapshot that the node had given up.
#
# Source: the hunt, shrunk.
#
# Shows: The snapshot was whole, but its log could not be written. After a restart the node continued
# the older files. The snapshot then returned, and the node refused to start.
#
# Must hold: The node ignores that snapshot.

scenario: removed snapshot returns
version: 1
source: the hunt, shrunk
shows: a removed snapshot that a power cut brings back
holds: the node starts from the older files
seed: 1
run: 30s

cluster:
  nodes: n1 n2
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    process-grace: 0s
    coordination: raft

workload:
  - mixed: clients 4 rate 60/s keys uniform 60 mix counters 2 strings 1 expiries 1 timeout 1s until 10s
  - sites: clients 6 attached to n1 n2 asks nearest member rate 30/s keys uniform 40 only slots 8194..8257 shared mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 retries 0 timeout 300ms until 10s
  - many:  clients 2 think exp 100ms keys uniform 40 batch 4 only slots 8194..8257 mix set 1 get 1 until 10s
  - carts: clients 2 asks any member tokens think 200ms keys uniform 10 mix set 1 get 2 until 10s

timeline:
  - 1s:  disk errors n2 50% for 4s
  - 3s:  kill n2 restart after 2s
  - 10s: power off n2

settle:
  at: 13s

eventually:
  - within 16500ms of settle: all slots served
