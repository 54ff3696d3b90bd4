# A flipped bit makes a node refuse its files.
scenario: refused file
version: 1
run: 6s
cluster: {nodes: n1}
disk:
  default: bitrot 100%
workload:
  - log: clients 1  rate 50/s  keys unique
timeline:
  - 3s: expect no file was refused
  - 4s: kill n1 restart after 500ms
  - 5s: expect no file was refused     # fails
