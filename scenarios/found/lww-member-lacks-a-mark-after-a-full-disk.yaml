# An lww member restarts after a full disk, and for a moment lacks a mark that it had confirmed. A mate took all its
# writes for late ones until their vectors matched, and listed an increment that it made seconds later.
#
# Source: the hunt, shrunk.
#
# Shows: writes count as late only until the mate has all that the member had made by then.
#
# Must hold: no late write is listed.

scenario: lww member lacks a mark after a full disk
version: 1
source: the hunt, shrunk
shows: writes count as late only until the mate has all that the member had made by then
holds: no late write is listed
seed: 6536619
run: 20s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    process-evidence: no
    log-rotate-size: 4KiB
    voters: all
network:
  default: latency lognormal 500us p99 3ms
disk:
  default: sync exp 1ms
workload:
  - old:    clients 1 rate 1/s keys unique preload 8 only slots 2..5 mix get 1
  - sites:  clients 2 asks any member shared retries 0 rate 15/s keys uniform 10 only slots 2..5 timeout 200ms mix counters 2 hashes 1
  - fading: clients 1 rate 4/s keys uniform 20 preload 20 only slots 2..5 mix del 1 get 1
timeline:
  - 1s:     isolate n3 for 1.302s
  - 1s:     clock n3 wall jump 40s for 9s
  - 1s:     kill n3 restart after 0s
  - 1.13s:  cut outbound of n1 for 3s
  - 1.59s:  failover n2 force
  - 2.298s: restart n2
  - 5.452s: disk full n2 for 548ms
  - 6.02s:  stop n2 gracefully restart after 600ms
  - 7.66s:  hold any -> n1 for 4.69s
  - 12.3s:  stop n2 gracefully restart after 1.2s
always:
  - every conflict is listed
