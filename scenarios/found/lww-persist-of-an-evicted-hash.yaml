# The primary has evicted an expiring hash. The other member makes it persistent, and the shard
# changes to async.
#
# Source: a trial on real nodes.
#
# Shows: only the end of the expiry reached the primary, so the change dropped a hash that the
# policy must not evict.
#
# Must hold: the primary fetches the hash.

scenario: lww persist of an evicted hash
version: 1
source: a trial on real nodes
shows: PERSIST reaches a member that has evicted the hash
holds: the hash survives a change to async
seed: 1
run: 8s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 1s, active-replica: yes, maxmemory-policy: volatile-ttl, maxmemory-samples: 64}

workload:
  - fill: clients 1 pinned to n1 rate 100/s keys unique only slots 0..3 mix set 1 value 8kB ttl 1h until 3s

timeline:
  - 100ms: admin n1 CONFIG SET maxmemory 1mb
  - 100ms: admin n2 CONFIG SET maxmemory 1gb
  - 200ms: expect n1 answers HSET h f 1, EXPIRE h 100
  - 3.5s:  expect n1 answers HGET h f -> nil
  - 4s:    expect n2 answers PERSIST h -> 1
  - 5s:    admin n1 n2 CONFIG SET active-replica no
  - 7.5s:  expect n1 answers HGET h f -> 1, TTL h -> -1

finally:
  - replication of shard a is async
