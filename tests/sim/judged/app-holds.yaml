# app
version: 1
run: 30s
cluster: {nodes: n1..n3, spares: n4}
timeline:
  - 1s..3s/1s: send n1 n2 n3 the request add
  - 4s: send n2 the request tell hello
  - 5s: send n3 the request flood
  - 5s: expect n1 answers get -> 3, add -> 4, get -> 4
  - 6s: expect sum of count = 10
  - 6s: expect count of n2 n3 = 3
  - 6s: expect n1 n2 have flooded
  - 6s: expect n3 has no flooded
  - 6s: expect clients = 0
  - 7s: isolate leader for 4s as cut
  - 10s: expect cut has no leader
  - 12s: pause nodes with leader for 4s
  - 17s: power off n1 restart after 1s
  - when n1 restarts: send n1 the request tell back
  - 20s: kill n2 losing disk restart after 1s
  - 22s: stop n3 gracefully restart after 1s
  - 22.2s: expect n3 is up
  - 22.3s: expect n3 is down
  - 24s: join n4
  - 25s: send n4 the request stop
  - 26s: send n1 the request tell end
always:
  - at most one node has leader
  - at most one node has lead*
  - no node of n3 has flooded
  - count never goes down
  - flooded never goes down while a node runs
  - count of n1 never goes down across nodes
  - count <= 4
  - sum of count <= 10
  - all nodes agree on flooded
  - the program never crashes
  - the program is deterministic
  - the program keeps its contract
  - at most one node has leadr                                    # undecided
eventually:
  - within 4s of cut: exactly one node of any except cut has leader
finally:
  - at least one node has count
  - all nodes agree that word is end
  - all nodes agree on word
  - n4 is down
