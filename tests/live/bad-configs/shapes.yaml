port: [1, 2]
slots: {first: 1}
bind:
  - 127.0.0.1
seeds:
  - {ip: 10.0.0.1}
