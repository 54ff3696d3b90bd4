# app
version: 1
run: 2s
cluster: {nodes: n1, options: {bug: global}}
timeline:
  - 1s: send n1 the request fail
always:
  - the program is deterministic                                # fails
  - count <= 1                                                    # undecided
