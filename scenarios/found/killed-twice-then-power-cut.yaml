# A node is killed, and killed again before its start has synced the old log. It starts a third time, acknowledges
# writes, and loses power.
#
# Must hold: the first log is whole, because the later ones count only with it.
scenario: killed twice then power cut
version: 1
source: orrery hunt
shows: a start syncs only the newest log, so a power cut cuts an older one short and takes all logs after it
holds: every start syncs the files that it has read
seed: 1..20
run: 3s

cluster:
  nodes: n1
  settings: {appendfsync: always}

workload:
  - before: clients 1  rate 50/s  keys unique  mix set 1  until 300ms
  - after: clients 1  rate 50/s  keys unique  mix set 1  from 1600ms

timeline:
  - 1500ms: kill n1  restart after 10ms
  - when any restarts +0ms: kill n1  restart after 10ms  once
  - 2s: power off n1  restart after 10ms

finally:
  - no acknowledged write is lost
