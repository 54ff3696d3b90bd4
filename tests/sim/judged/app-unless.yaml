# app
version: 1
run: 20s
cluster: {nodes: n1..n3}
timeline:
  - 1s: send n1 n2 the request add
  - 2s: send n1 the request add
  - 3s: clock n3 mono jump 1s
  - 3.1s: send n3 the request flood
  - 3.2s: send n1 the request tell hello
  - 3.5s: kill n1 n2 restart after 100ms
  - 6s: clock n3 drift 30000ppm for 1s
  - 6.1s: send n3 the request add
  - 6.5s: kill n3 losing disk restart after 100ms
  - 8s: kill n3 losing disk restart after 100ms
  - 9s: expect n3 answers get -> 1 unless a disk was lost                                   # skipped
  - 9s: expect n3 answers get -> 1 unless 2 disks were lost                                 # fails
  - 9s: expect n3 answers get -> 0 unless a disk was lost
  - 12s: clock n3 wall jump 1s
  - 12.1s: send n2 the request add
  - 12.5s: kill n2 losing disk restart after 100ms
always:
  - no node has flooded unless a clock was 4% off in the last 1s
  - no node has flooded unless a clock was 4% off in the last 50ms                          # fails
  - no node has word unless a clock was 4% off in the last 1s                               # fails
  - no node of n3 has count unless a clock was 2% off in the last 1ms
  - no node of n3 has count unless a clock was 4% off in the last 1s                        # fails
  - count of n2 <= 1 unless a clock was 4% off in the last 1s                               # fails
  - no two nodes ever have the same count                                                   # fails
  - no two nodes of n1 ever have the same count
finally:
  - n2 has count unless 2 disks were lost                                                   # skipped
