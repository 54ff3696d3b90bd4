# An lww primary is the only voter and its own only seed. It restarts without its list of members,
# and hears nothing from its mate for a while.
#
# Source: a directed search.
#
# Shows: nothing tells it that it had a mate, so it keeps no deletes for it.
#
# Must hold: a deleted key stays deleted.

scenario: sole lww voter without config drops deletes
version: 1
source: a directed search
shows: nothing tells it that it had a mate, so it keeps no deletes for it
holds: a deleted key stays deleted
seed: 1
run: 10s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  seeds: n1
  settings: {node-timeout: 500ms, replication: lww}
timeline:
  - 500ms: expect n1 answers SET b x -> OK
  - 1s: cut n1 <-> n2 for 5s
  - 1.1s: expect n2 answers SET b y -> OK
  - 1.2s: expect n1 answers DEL b -> 1
  - 1.5s: kill n1 losing config restart after 0s
  - 9s: expect n1 answers EXISTS b -> 0
  - 9s: expect n2 answers EXISTS b -> 0
always:
  - every conflict is listed
