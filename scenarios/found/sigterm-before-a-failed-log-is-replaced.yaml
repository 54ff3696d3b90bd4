# A disk has been full, and works again. SIGTERM came before the node had replaced its log, so the writes in its
# memory were lost.
#
# Source: a review of the code.
#
# Shows: a node that stops tries once more to store its data.
#
# Must hold: the last write is kept.

scenario: sigterm before a failed log is replaced
version: 1
source: a review of the code
shows: a node that stops tries once more to store its data
holds: the last write is kept
seed: 1
run: 12s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 2s, appendfsync: no}
timeline:
  - 1s: expect n1 answers SET b 0
  - 3s: disk full n1 for 3s
  - 4s: expect n1 answers SET b 1 -> OK
  - 5s: expect n1 answers SET b 2 -> OK
  - 6.1s: stop n1 gracefully restart after 1s
  - 11s: expect n1 answers GET b -> 2
