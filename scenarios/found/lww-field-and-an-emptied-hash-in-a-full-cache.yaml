# The only field of an expiring hash expires on a full member that is cut off. Its mate adds a field.
#
# Source: a directed trial.
#
# Shows: the member forgets the expiry of the hash, and the new field outlives it.
#
# Must hold: both members drop the field at the deadline.

scenario: lww field and an emptied hash in a full cache
version: 1
source: a directed trial
shows: the member forgets the expiry of the hash, and the new field outlives it
holds: both members drop the field at the deadline
seed: 1..10
run: 23s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replicas
  settings: {replication: lww, maxmemory: 150KiB, maxmemory-policy: volatile-ttl}
workload:
  - f: clients 1 rate 200/s keys uniform 23 only slots 0..0 value 5kB mix set 1 until 1s
timeline:
  - 2s: expect n1 answers HSET h a 1, PEXPIRE h 18000 -> 1
  - 3s: expect n1 answers HPEXPIRE h 2500 FIELDS 1 a -> 1
  - 4s: isolate n2 for 6s
  - 5s: expect n1 answers HSET h b 1, PTTL h -> ?????
  - 19s: expect n1 answers PTTL h -> ???*
  - 21s: expect n1 answers HGETALL h -> empty
  - 21s: expect n2 answers HGETALL h -> empty
  - 22s: expect n1..n2 answer INFO stats -> *evicted_keys:0*
