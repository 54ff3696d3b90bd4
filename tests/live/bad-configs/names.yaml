prot: 7001
maxmemry: 1GB
clustr-node-timeout: 5s
zebra: 1
appendfsync: allways
