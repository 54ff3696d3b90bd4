# /etc/orrery/7001.yaml: the first of three nodes that form a cluster by themselves. The others differ
# in `port`, `announce-ip` and `slots`; `orreryd --explain KEY` documents each line.
port: 7001
bind: 0.0.0.0
announce-ip: 10.0.0.1          # how clients and other nodes reach this one
cluster: main
coordination: raft             # the same on all nodes; leave it out to join a cluster without it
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
