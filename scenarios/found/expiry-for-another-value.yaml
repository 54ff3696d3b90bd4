# An EXPIRE on one side of a cut ends a SET on the other side.
#
# Source: the hunt, written anew.
#
# Shows: The later change of the expiry holds, also for a value that its member did not have. That value
# disappeared, and no list named it.
#
# Must hold: The SET is listed as a conflict.

scenario: expiry for another value
version: 1
source: the hunt, written anew
shows: an expiry that meets a concurrent SET
holds: the SET is listed
run: 8s

cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 500ms}

timeline:
  - 1s:     expect n1 answers SET k old -> OK
  - 2s:     cut n1 <-> n2  for 1s
  - 2200ms: expect n1 answers SET k new -> OK
  - 2400ms: expect n2 answers PEXPIRE k 3000 -> 1
  - 5s:     expect n2 answers GET k -> new
  - 7s:     expect n1 answers EXISTS k -> 0

always:
  - every conflict is listed
  - the data model explains every answer and the final data

finally:
  - conflicts = 1
