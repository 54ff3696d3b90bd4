# A new cache takes over the traffic of a database that was sized for half of the reads.
scenario: a cold cache and a warmed one
version: 1
source: Nishtala et al., "Scaling Memcache at Facebook", NSDI 2013, section 4.3 "Cold Cluster Warmup"
shows: an empty cache sends most reads to the database, which refuses what it cannot queue
holds: a cache that is warmed first hits from the start, also if a primary and the tool die during the load

seed: 1..5
run: 20s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}

store:
  db: capacity 50/s  latency exp 5ms  queue 20

workload:
  - web: clients 10  rate 100/s  keys zipf 10000 0.8  mix get 100  through db  timeout 500ms  from 10s

variants:
  warmed: []
  hottest: [1s=warm web with 2000 keys, 3s=warm web with 2000 keys, 19s=expect hit rate >= 65%]
  cold: [1s=warm web with 0 keys, 3s=warm web with 0 keys, 19s=expect hit rate <= 45%]

timeline:
  - 1s: warm web at 4000/s  for 1s  # the tool is killed,
  - 1500ms: kill n1
  - 3s: warm web at 4000/s          # and resumes
  - 19s: expect hit rate >= 99%

always:
  - the data model explains every answer and the final data

finally:
  - warming has ended

measure:
  - hit rate
  - fetches per second
  - refused fetches
