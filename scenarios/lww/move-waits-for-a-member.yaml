# Slots move while a member of the source is cut off with its clients, and goes on writing.
#
# A source that waits only for the members in reach gives the slots away without these writes,
# and the member serves them beside their new owner.
#
# Must hold: the move waits until the cut has healed, and the writes, deletes and increments of
# both sides arrive at the target.

scenario: a move waits for a member of the source
version: 1
shows: slots move away from a member that still accepts writes
holds: the move waits for that member, and takes its writes along
seed: 1..200
run: 20s

cluster:
  nodes: n1..n6
  shards:
    a: n1 n2 n3
    b: n4 n5 n6
  use:
    replication: lww
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always}

workload:
  - counters: clients 3  pinned to n1..n3  rate 30/s  keys uniform 20  shared  mix incr 1  retries 0  timeout 300ms  until 16s
  - app: clients 3  pinned to n1..n3  rate 60/s  keys uniform 20  shared  mix strings 3 hashes 2 counters 2 expiries 2  retries 0  timeout 300ms  until 16s

timeline:
  - 2s:  isolate n3  as cut
  - 4s:  rebalance slots 0..8191 to n4 strategy immediate
  - 10s: heal cut

always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
  - no deleted key returns
  - every conflict is listed

eventually:
  - within 6s of heal cut: moves of slots are done

finally:
  - lww replicas are equal
  - no key is outside its shard
  - no acknowledged write is lost
  - no increment is applied twice

naive:
  - plant moved-unreplicated fails: at most one node serves writes of a slot
