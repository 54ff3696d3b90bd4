# A client deletes a moved key at the target, and an operator closes the slot there first. The rollback ended before
# that delete was synced, so a power cut and the next move brought the key back.
#
# Source: a review of the code.
#
# Shows: a rollback also waits for the deletes of a closed import.
#
# Must hold: the key stays deleted.

scenario: target is closed before its delete is synced
version: 1
source: a review of the code
shows: a rollback also waits for the deletes of a closed import
holds: the key stays deleted
seed: 1
run: 20s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: everysec}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 2.2s: expect n1 answers MIGRATE 10.0.0.2 7000 b 0 5000 -> OK
  - 4.4s: expect n2 answers ASKING, DEL b -> 1
  - 3s: admin n2 SAVE
  - 4.405s: admin n2 CLUSTER SETSLOT 3300 STABLE
  - 4.41s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 4.7s: power off n2 restart after 3s
  - 5s: expect n1 answers SET b new -> OK, DEL b -> 1
  - 10s: migrate slots 3300..3300 from n1 to n2
  - 15s: expect n2 answers GET b -> nil
finally:
  - no command is refused
