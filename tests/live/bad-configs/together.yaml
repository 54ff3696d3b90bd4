bus-key-file: no-such-file
bind: 0.0.0.0
client-output-buffer-limit: normal 1mb 1mb
