tls-port: 7001
port: 7001
tls-cert-file: a
