# An empty lww member fetches from one whose syncs outlast the node timeout.
#
# Source: a directed trial.
#
# Shows: it gets no status meanwhile, and serves without its data.
#
# Must hold: it redirects clients while the source answers probes.

scenario: empty member waits for a slow disk
version: 1
source: a directed trial
shows: it gets no status meanwhile, and serves without its data
holds: it redirects clients while the source answers probes
seed: 1
run: 40s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replicas
  settings: {active-replica: yes, node-timeout: 2s}
network:
  default: latency 1ms
finally:
  - replicas converge
timeline:
  - 1s: expect n1 answers HSET {b}U f 1
  - 5s: disk slow n1 sync 3s
  - 7s: admin n1 SET x 7
  - 8s: admin n1 SET x 8
  - 9s: admin n1 SET x 9
  - 10s: admin n1 SET x 10
  - 11s: admin n1 SET x 11
  - 12s: admin n1 SET x 12
  - 13s: admin n1 SET x 13
  - 14s: admin n1 SET x 14
  - 15s: admin n1 SET x 15
  - 16s: admin n1 SET x 16
  - 17s: admin n1 SET x 17
  - 18s: admin n1 SET x 18
  - 19s: admin n1 SET x 19
  - 10s: kill n2 losing data restart after 100ms
  - 14s: expect n2 answers HLEN {b}U -> MOVED
