port: 7001
port: 7002
