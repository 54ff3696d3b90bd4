# A node that dies before its incarnation is on disk has told nobody of it.
scenario: unborn
version: 1
run: 3s
cluster:
  nodes: n1
timeline:
  - 1s: restart n1
  - 1s: restart n1
  - 1s: power off n1  restart after 1s
always:
  - epochs never go down
