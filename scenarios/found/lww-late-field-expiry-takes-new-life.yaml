scenario: lww late field expiry takes a new life
version: 1
source: the data model under random faults, written as a script
shows: a member removes a field of an expired hash with the stamp of a later HPEXPIRE, and so deletes a write of the next life
holds: a deadline takes nothing that was written after it
seed: 1..20
run: 18s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {replication: lww}
timeline:
  - 1s: expect n2 answers HSET h b oldest
  - 2s: cut n1 <-> n3  for 7s
  - 2500ms: expect n3 answers PEXPIRE h 1000 -> 1
  - 3s: cut n3 <-> n2  for 6s
  - 3200ms: expect n2 answers HSET h b older -> 0
  - 4s: expect n3 answers HSET h b new -> 1
  - 4100ms: expect n1 answers HPEXPIRE h 60000 FIELDS 1 b -> 1
  - 17s: expect n1 n2 n3 answer HGET h b -> new
always:
  - the data model explains every answer and the final data
