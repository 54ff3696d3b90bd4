# An lww member renames old keys, and loses power while an empty member fetches its data.
#
# Source: a directed trial.
#
# Shows: only the delete of the old name has arrived, so the value is lost.
#
# Must hold: a member syncs its log before it answers a repair.

scenario: lww repair outlives a rename
version: 1
source: a directed trial
shows: only the delete of the old name has arrived, so the value is lost
holds: a member syncs its log before it answers a repair
seed: 1
run: 9s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww, node-timeout: 1s, appendfsync: no}
network:
  default: latency 10ms
disk:
  default: sync 20ms torn 0%
workload:
  - old: clients 1 rate 1/s keys uniform 100 preload 100 only slots 3300 value 4kB mix get 1 until 2s
timeline:
  - 1s: expect n1 answers MSET {b}a 1 {b}b 1 {b}c 1 {b}d 1 {b}e 1 {b}f 1 {b}g 1 {b}h 1
  - 2s: admin n1 n2 SAVE
  - 3.3s: kill n2 losing data restart after 100ms
  - 3.38s: expect n1 answers RENAME {b}a {b}a2
  - 3.38s: expect n1 answers RENAME {b}b {b}b2
  - 3.38s: expect n1 answers RENAME {b}c {b}c2
  - 3.38s: expect n1 answers RENAME {b}d {b}d2
  - 3.38s: expect n1 answers RENAME {b}e {b}e2
  - 3.38s: expect n1 answers RENAME {b}f {b}f2
  - 3.38s: expect n1 answers RENAME {b}g {b}g2
  - 3.38s: expect n1 answers RENAME {b}h {b}h2
  - 3.6s: power off n1 restart after 1s
  - 8s: expect n1 n2 answer EXISTS {b}a {b}a2 -> 1
  - 8s: expect n1 n2 answer EXISTS {b}b {b}b2 -> 1
  - 8s: expect n1 n2 answer EXISTS {b}c {b}c2 -> 1
  - 8s: expect n1 n2 answer EXISTS {b}d {b}d2 -> 1
  - 8s: expect n1 n2 answer EXISTS {b}e {b}e2 -> 1
  - 8s: expect n1 n2 answer EXISTS {b}f {b}f2 -> 1
  - 8s: expect n1 n2 answer EXISTS {b}g {b}g2 -> 1
  - 8s: expect n1 n2 answer EXISTS {b}h {b}h2 -> 1
