# Redis configuration file example

bind 127.0.0.1 -::1
port 6379
tcp-backlog 511
save 3600 1
rename-command CONFIG ""
maxmemory 100mb
