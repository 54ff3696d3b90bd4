# An operator switches failover on in a cache after a node has been declared failed.
#
# Must hold: the other nodes take its slots.
scenario: cache failover switched on late
version: 1
source: a sweep with a node that stays dead
shows: nobody notices the new setting
holds: the slots are served
seed: 1..3
run: 10s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, replication: cache}
timeline:
  - 1s: admin any CONFIG SET failover no
  - 2s: power off n1
  - 6s: admin n2 n3 CONFIG SET failover yes
finally:
  - all slots served
