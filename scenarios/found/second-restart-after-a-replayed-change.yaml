# A primary replays its change to async, and restarts again before its replica returns.
#
# Source: a directed trial.
#
# Shows: it forgets that its keys have other versions now, and the replica resumes the stream.
#
# Must hold: the lineage keeps that fact, and the replica gets a full copy.

scenario: second restart after a replayed change
version: 1
source: a directed trial
shows: it forgets that its keys have other versions now, and the replica resumes the stream
holds: the lineage keeps that fact, and the replica gets a full copy
seed: 1
run: 14s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 2s, active-replica: yes, appendfsync: always}
disk:
  n1: sync 200ms torn 0%
workload:
  - kv: clients 20 rate 100/s keys uniform 10 mix set 1 from 1s until 3s
timeline:
  - 1s: expect n1 answers SET a 1, SET b 1, SET a 2, SET c 1, SET a 3, SET b 2
  - 2s: admin n1 n2 CONFIG SET active-replica no
  - when full sync begins +300ms: power off n1 n2 once
  - 5s: restart n1 with active-replica=no
  - 8s: restart n1
  - 9s: restart n2 with active-replica=no
finally:
  - replicas converge
