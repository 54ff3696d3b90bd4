# Only one member of lww has a short `lww-absent-max`. It drops a delete, and the write of the
# absent member returns.
#
# Source: a trial of changed settings.
#
# Shows: the model of the data went by the setting of the member that it judged.
#
# Must hold: the model accepts this result, which docs/lww.md describes.

scenario: members differ in absent max
version: 1
source: a trial of changed settings
shows: one member drops a delete early
holds: the data model explains every answer
seed: 1
run: 15s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    replication: lww
    node-timeout: 1s
    n2: {lww-absent-max: 1s}
timeline:
  - 1s: expect n1 answers SET k old
  - 2s: partition n1 | n2 for 6s
  - 3s: expect n1 answers SET k new
  - 4s: expect n2 answers DEL k -> 1
  - 14s: expect n1 n2 answer GET k -> new
always:
  - the data model explains every answer and the final data
