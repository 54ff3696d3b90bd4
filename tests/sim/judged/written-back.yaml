# Without any sync the kernel writes a log back within 30 s, so a power cut tears only its end.
scenario: written back
version: 1
run: 104s
cluster:
  nodes: n1
  settings: {appendfsync: no}
workload:
  - log: clients 1  rate 10/s  keys unique  mix set 1  until 100s
timeline:
  - 100s: power off n1 tearing  restart after 1s  as cut
eventually:
  - within 2s of cut +1s: all slots served
finally:
  - lost writes were acknowledged between cut -31s and cut +1s
