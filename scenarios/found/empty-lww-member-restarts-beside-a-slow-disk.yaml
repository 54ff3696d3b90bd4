# An empty member of lww waits for a mate with a slow disk, and restarts. It then served without data, because the
# status of the mate was late.
#
# Source: a review of the code.
#
# Shows: a mate that runs lww counts as a source until its status says otherwise.
#
# Must hold: the member sends clients to its mate.

scenario: empty lww member restarts beside a slow disk
version: 1
source: a review of the code
shows: a mate that runs lww counts as a source until its status says otherwise
holds: the member sends clients to its mate
seed: 1
run: 30s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replicas
  settings: {active-replica: yes, node-timeout: 2s}
timeline:
  - 1s: expect n1 answers SET b old
  - 5s: disk slow n1 sync 3s for 12s
  - 7s: admin n1 SET x 7
  - 9s: admin n1 SET x 9
  - 10s: kill n2 losing data restart after 100ms
  - 10500ms: kill n2 restart after 10ms
  - 12900ms: expect n2 answers GET b -> MOVED
