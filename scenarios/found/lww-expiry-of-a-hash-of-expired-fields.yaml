# All fields of an expiring hash expire in a full cache. One member drops the hash while the other restarts.
#
# Source: a directed trial.
#
# Shows: the restarted member applies the old expiry to a new field.
#
# Must hold: the field stays.

scenario: lww expiry of a hash of expired fields
version: 1
source: a directed trial
shows: the restarted member applies the old expiry to a new field
holds: the field stays
seed: 1..50
run: 21s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, appendfsync: always, replication: lww, maxmemory: 150KiB, maxmemory-policy: volatile-ttl}
workload:
  - filler: clients 1 rate 50/s keys uniform 23 only slots 0..0 value 5kB mix set 1 until 3s
timeline:
  - 4s: expect n1 answers HSET h a 1, EXPIRE h 12, HPEXPIRE h 3000 FIELDS 1 a
  - 9s +-500ms: stop n1 restart after 700ms
  - 11.5s: expect n2 answers HSET h b 2 -> 1
  - 20s: expect n1 n2 answer HGET h b -> 2
