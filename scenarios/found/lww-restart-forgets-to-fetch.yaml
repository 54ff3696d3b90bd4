# A member that has evicted keys restarts, and gets a write before the first heartbeat of a mate.
#
# Source: orrery hunt.
#
# Shows: a write that depends on an evicted key first fetches it from the members in reach. Just
# after a start, a mate that answers pings is in reach.
#
# Must hold: no write takes an evicted key for absent.

scenario: lww restart forgets to fetch
version: 1
source: orrery hunt
shows: a member with evicted keys restarts and takes writes at once
holds: it fetches the keys first
seed: 1..50
run: 20s

cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  settings: {coordination: raft, replication: lww, node-timeout: 1s, appendfsync: always, maxmemory: 500KiB, maxmemory-policy: allkeys-lfu}

workload:
  - mixed:  clients 4 rate 30/s keys uniform 200 only slots 0..63 mix counters 2 hashes 1
  - filler: clients 1 rate 30/s keys unique only slots 0..3 value 8kB

timeline:
  - 2.2s: restart n1
  - 6.3s: restart n1
  - 10.4s: restart n1
  - 14.5s: restart n1

always:
  - the data model explains every answer and the final data
