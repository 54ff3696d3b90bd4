# An operator changes appendfsync to always, and the power fails 50 ms later.
#
# Source: the hunt, shrunk.
#
# Shows: the writes from before the change are on no disk, and the next periodic sync is up to a
# second away.
#
# Must hold: a node syncs its log when the setting changes.

scenario: appendfsync changed before a power cut
version: 1
source: the hunt, shrunk
shows: a stricter appendfsync that leaves earlier writes unsynced
holds: no write is lost
run: 12s
seed: 1..20

cluster:
  nodes: n1
  settings:
    appendfsync: no

workload:
  - log: clients 2 rate 50/s keys unique mix set 1 timeout 1s until 5s

timeline:
  - 5.2s: admin n1 CONFIG SET appendfsync always
  - 5.25s: power off n1 restart after 1s

finally:
  - acknowledged writes lost = 0
