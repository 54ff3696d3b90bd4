# An lww member gives its slots away, and a power cut undoes that on a disk that lies about syncs.
#
# Source: the hunt, shrunk.
#
# Shows: The member starts with the slots that another shard now serves.
#
# Must hold: It listens to the other nodes first, and so never serves these slots.

scenario: lww member starts from a lying disk
version: 1
source: the hunt, shrunk
shows: an lww member starts with slots that have moved
holds: it hears of their owner before it serves
seed: 1
run: 10s

cluster:
  nodes: n1 n2
  settings:
    node-timeout: 5s
    appendfsync: everysec
    replication: lww
    reads-when-down: yes
    process-grace: 3s
    replica-validity: 10s
    coordination: raft

timeline:
  - 0s: fsync lies n1
  - 2s: drain n1 strategy immediate
  - 7s: power off n1 restart after 1s

always:
  - at most one node serves writes of a slot
