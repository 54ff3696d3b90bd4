# Sixty nodes in three sites find each other again at the same moment.
#
# Each of twenty shards has a member in each site, and each has missed more than the others can
# repeat. All sixty compare and fetch at once.
#
# Must hold: the traffic of a node stays near lww-compare-rate, and all become equal.
# Connections take up to 4 s to resume, and 250 kB take 5 s at this rate.

scenario: sixty nodes heal at once
version: 1
shows: all nodes repair at full speed at the same time
holds: each fetches at the set rate, and all end equal
seed: 1..200
run: 20s

cluster:
  nodes: n1..n60
  sites:
    east:  n1..n20
    west:  n21..n40
    cloud: n41..n60
  shards:
    s1: n1 n21 n41
    s2: n2 n22 n42
    s3: n3 n23 n43
    s4: n4 n24 n44
    s5: n5 n25 n45
    s6: n6 n26 n46
    s7: n7 n27 n47
    s8: n8 n28 n48
    s9: n9 n29 n49
    s10: n10 n30 n50
    s11: n11 n31 n51
    s12: n12 n32 n52
    s13: n13 n33 n53
    s14: n14 n34 n54
    s15: n15 n35 n55
    s16: n16 n36 n56
    s17: n17 n37 n57
    s18: n18 n38 n58
    s19: n19 n39 n59
    s20: n20 n40 n60
  use:
    replication: lww
  settings:
    lww-compare-rate: 50kB
    backlog-size: 2kB

workload:
  - in-east:  clients 1  at east   asks nearest member  rate 150/s  keys uniform 2000  shared  value 5kB  from 4s  until 6s
  - in-west:  clients 1  at west   asks nearest member  rate 150/s  keys uniform 2000  shared  value 5kB  from 4s  until 6s
  - in-cloud: clients 1  at cloud  asks nearest member  rate 150/s  keys uniform 2000  shared  value 5kB  from 4s  until 6s

timeline:
  - 500ms: partition east | west | cloud   as cut
  - 7s:    heal cut

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed

eventually:
  - within 12s of heal cut: lww replicas are equal

finally:
  - bytes per second per node <= 70kB after heal cut
  - the last write wins
  - every lost write is in the ledger

naive:
  - plant syncs-unlimited fails: bytes per second per node <= 70kB after heal cut
