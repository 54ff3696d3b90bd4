daemonize: yes
databases: 16
save: "3600 1"
appendonly: no
cluster-enabled: no
protected-mode: yes
supervised: upstart
