# A member of a cache gives an increment a new stamp, is rebuilt, and forgets the counter.
scenario: model cache forgets restamped counter
version: 1
seed: 1047537
run: 16s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: lww
    slow-return: 3s
    lww-compare-every: 3s
    maxmemory: 150KiB
    maxmemory-policy: allkeys-lru
workload:
  - kv:     clients 2 attached to n1 n2 rate 60/s keys uniform 100 only slots 2..65 mix set 4 get 5 expire 1 timeout 1s value 2kB until 17.254s
  - warmed: clients 2 attached to n1 n2 rate 10/s keys uniform 6 only slots 2..65 mix strings 3 hashes 2 expiries 2 timeout 300ms until 17.254s
  - filler: clients 1 rate 30/s keys uniform 60 only slots 2..5 mix set 1 value 8kB ttl 1h until 17.254s
  - all:    clients 3 pinned to n1 n2 rate 10/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 17.254s
timeline:
  - 1s:     partition n1 | n2 for 6.504s
  - 4s:     clock n1 wall jump 1.105179564s for 14.085s
  - 4s:     kill n1 restart after 1s
  - 4.724s: kill n2 restart after 1.076s
  - 4.724s: clock n1 wall jump -28.715532646s for 11.821s
  - 4.724s: kill n1 restart after 3.457s
  - 7.505s: clock n1 wall jump 24.063875899s for 3.917s
  - 8.521s: power off n1 restart after 5.788s
always:
  - the data model explains every answer and the final data
