# The clocks of a cache go back, so stamps are beyond the deadline of a hash that was deleted and written again.
#
# Source: the hunt.
#
# Shows: a member takes a new field for one from before the delete.
#
# Must hold: the field stays.

scenario: lww field before a deadline after a delete
version: 1
source: the hunt
shows: a member takes a new field for one from before the delete
holds: the field stays
seed: 1..50
run: 8s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww, maxmemory: 150KiB, maxmemory-policy: volatile-ttl}
workload:
  - filler: clients 1 rate 30/s keys unique only slots 0..0 value 5kB mix set 1 ttl 1h until 2s
timeline:
  - 3s: stop n1 n2 restart after 1s
  - 3.5s: clock n1 n2 wall jump -60s
  - 6s: expect n1 answers DEL h, HSET h a 1, EXPIRE h 30, HSET h b 2
  - 7s: expect n1 n2 answer HGET h b -> 2
