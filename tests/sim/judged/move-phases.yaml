# Each phase of both ways to move slots fires once, in order, and only for the named nodes.
# The triggers append letters to a key in a slot that stays.
scenario: phases of moves
version: 1
run: 5s
cluster: {nodes: n1..n3}
timeline:
  - 500ms: admin n1 SET b 1  # slot 3300
  - 1s: rebalance slots 3300..3300 to n2 strategy immediate
  - 2s: migrate slots 3300..3300 from n2 to n1
  - when move reaches starting from n1 to n2: admin n3 APPEND a a
  - when move reaches copying from n1 to n2: admin n3 APPEND a b
  - when move reaches following from n1 to n2: admin n3 APPEND a c
  - when move reaches paused from n1 to n2: admin n3 APPEND a d
  - when move reaches handing-over from n1 to n2: admin n3 APPEND a e
  - when move reaches cleaning from n1 to n2: admin n3 APPEND a f
  - when move reaches importing from n2 to n1: admin n3 APPEND a g
  - when move reaches migrating from n2 to n1: admin n3 APPEND a h
  - when move reaches sending from n2 to n1: admin n3 APPEND a i
  - when move reaches stored from n2 to n1: admin n3 APPEND a j
  - when move reaches committing from n2 to n1: admin n3 APPEND a k
  - when move reaches assigning from n2 to n1: admin n3 APPEND a l
  - when move reaches releasing from n2 to n1: admin n3 APPEND a m
  - when move reaches copying from n2: admin n3 APPEND a x
  - when move reaches stored to n2: admin n3 APPEND a x
  - 4s: expect n3 answers GET a -> abcdefghijklm
