port: 70000
bind: example.org
seeds: [10.0.0.1, "10.0.0.1:7001@x", "[::1:7"]
slots: [5-1, 0-16384, a-b]
role: master
