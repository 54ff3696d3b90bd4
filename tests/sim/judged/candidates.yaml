# plant fail-by-one-report
# One link is cut, and one node's word is a verdict. Then a candidate is out of reach of the voters.
scenario: candidates
version: 1
run: 40s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
timeline:
  - 8s: cut n1 <-> n2                               for 6s
  - 20s: drop n2 n3 -> n4 vote 100%  for 12s
  - 21s: kill n1
finally:
  - false verdicts = 0                              # fails
  - false verdicts >= 1
  - expired attempts = 0                            # fails
  - expired attempts >= 1
  - reached vote denied
