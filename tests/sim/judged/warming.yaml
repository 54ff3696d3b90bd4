# A rollback leaves what a client has changed, and a resumed run loads the rest.
scenario: warming
version: 1
run: 6s
cluster: {nodes: n1}
store:
  db: capacity 500/s
workload:
  - web: clients 1  rate 50/s  keys uniform 100  mix get 1  through db  from 4s
timeline:
  - 500ms: admin n1 SET web:0 1:earlier
  - 1s: warm web at 100/s and roll back  for 500ms
  - 1400ms: expect warming has ended  # fails
  - 1600ms: expect n1 answers EXISTS web:1 -> 1
  - 1700ms: admin n1 SET web:1 1:later
  - 1700ms: admin n1 EXPIRE web:2 1000
  - 1800ms: warm web and roll back
  - 3900ms:
      - expect warming has ended
      - expect n1 answers DBSIZE -> 3
      - expect n1 answers GET web:0 -> 1:earlier
      - expect n1 answers GET web:1 -> 1:later
  - 5900ms: expect fetches per second <= 80
  - 5900ms: expect fetches per second <= 10  # fails
