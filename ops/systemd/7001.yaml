# /etc/orrery/7001.yaml: the first of three nodes of a cluster. The others differ in `port`,
# `announce-ip` and `slots`; `orreryd --explain KEY` documents each line.
# When all three run for the first time, send one of them: redis-cli -p 7001 cluster bootstrap
port: 7001
bind: 0.0.0.0
announce-ip: 10.0.0.1          # how clients and other nodes reach this one
cluster: main
coordination: raft             # the same on all nodes; to join a cluster without it, leave out this line and the next
bootstrap: manual              # nodes that have lost their disks do not begin a second cluster
slots: 0-5460                  # the others: 5461-10922 and 10923-16383
seeds:
  - 10.0.0.1:7001
  - 10.0.0.2:7001
  - 10.0.0.3:7001
node-timeout: 5s
appendfsync: everysec
#storage-compression: lz4            # or zstd, for smaller files
maxmemory: 4GiB
maxmemory-policy: noeviction
metrics-port: 9121
#requirepass: say-this-first
#bus-key-file: /etc/orrery/bus.key   # the same on all nodes: openssl rand -hex 32 >/etc/orrery/bus.key
