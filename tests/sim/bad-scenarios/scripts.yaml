scenario: scripts
version: 1
run: 5s
cluster: {nodes: n1}
timeline:
  - 1s: expect n1 answers GET k ->, PING
finally:
  - n1 answers PING
