# A member of lww deletes a field with a fast clock, drops the delete, and sets the field when its
# clock is right again.
#
# Source: a directed search.
#
# Shows: the judge took the dropped delete for the last write.
#
# Must hold: the later write wins.

scenario: dropped delete had a fast clock
version: 1
source: a directed search
shows: the judge took the dropped delete for the last write
holds: the later write wins
seed: 1988
run: 25507ms
cluster:
  nodes: n1..n2
  shards: {a: n1..n2}
  settings: {coordination: raft, replication: lww, voters: all, node-timeout: 2s, appendfsync: always, lww-absent-max: 1s, lww-compare-every: 0s, piece-size: 64B}
network:
  default: latency exp 1ms
workload:
  - all: clients 2 attached to n1..n2 asks nearest member rate 15/s keys uniform 8 shared mix set 3 del 3 hset 3 hdel 3 incr 1 retries 0 timeout 300ms until 10507ms
timeline:
  - 2000ms: isolate n1 with its clients for 7307ms
  - 3820ms: clock n1 wall jump 5s for 5736ms
  - 3820ms: kill n1 restart after 0s
  - 10006ms: kill n2 restart after 0s
settle:
  at: 13507ms
always:
  - the data model explains every answer and the final data
  - no deleted key returns
  - no stamp repeats or goes back
  - every conflict is listed
finally:
  - replicas converge
  - every lost write is in the ledger unless incomplete
  - no increment is applied twice
  - the last write wins
