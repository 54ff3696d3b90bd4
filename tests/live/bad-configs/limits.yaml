client-output-buffer-limit: everybody 1mb 0 0
tcp-keepalive: 1ms
tcp-backlog: 0
