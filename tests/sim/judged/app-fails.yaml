# app
version: 1
run: 20s
cluster: {nodes: n1..n3, options: {bug: naive}}
timeline:
  - 1s..3s/1s: send n1 the request add
  - 4s: send n2 the request add
  - 5s: send n3 the request flood
  - 5s: expect n1 answers get -> 2                                # fails
  - 6s: isolate leader for 6s
  - 13s: kill n1 restart after 1s
  - 16s: isolate n3
  - 17s: send n1 the request tell late
always:
  - at most one node has leader                                   # fails
  - at most one node has *                                        # fails
  - no node has flooded                                           # fails
  - flooded never goes down                                       # fails
  - count never goes down across nodes                            # fails
  - word never goes down                                          # fails
  - count <= 2                                                    # fails
  - sum of count <= 3                                             # fails
  - all nodes agree on count                                      # fails
  - all nodes agree on word
eventually:
  - within 500ms of 0s: at least one node has leader              # fails
finally:
  - exactly one node has count                                    # fails
  - all nodes agree on word                                       # fails
  - all nodes of n1 n2 agree that word is early                   # fails
  - n3 has count                                                  # fails
  - n1 has no count                                               # fails
  - count >= 1                                                    # fails
  - word >= 0                                                     # fails
