tls-port: 7001
tls-auth-clients: maybe
