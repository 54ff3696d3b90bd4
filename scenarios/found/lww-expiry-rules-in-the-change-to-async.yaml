# Two members of lww write the same expiring keys during a cut, and are set to async before it
# heals.
#
# Source: a trial on real nodes.
#
# Shows: the primary changed as soon as it had the writes of the replica. The replica had not yet
# seen those of the primary, and so had not corrected the result.
#
# Must hold: expired data stays away, and data that survives a delete keeps its expiry.

scenario: lww expiry rules in the change to async
version: 1
source: a trial on real nodes
shows: the shard changes to async as a cut heals
holds: the rules of expiry hold
seed: 1
run: 10s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 1s, active-replica: yes}

network:
  default: latency normal 5ms 1ms

workload:
  - fill: clients 1 pinned to n1 rate 30/s keys unique mix set 1 value 100kB from 1s until 3s

timeline:
  - 500ms: expect n1 answers SET kept 1 EX 900
  - 1s:    partition n1 | n2 for 3s
  - 1.2s:  expect n2 answers INCR kept, INCRBY n 50, PEXPIRE n 500, HSET h old 1, PEXPIRE h 500
  - 3s:    expect n1 answers DEL kept, INCRBY n 7, EXPIRE n 60, HSET h new 2, EXPIRE h 60
  - 3.5s:  admin n1 n2 CONFIG SET active-replica no
  - 9.5s:  expect n1 answers GET n -> 7, HGETALL h -> new 2, TTL kept -> 8??

finally:
  - replication of shard a is async
