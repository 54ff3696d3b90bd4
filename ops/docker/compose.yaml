# Three primaries and three replicas that form a cluster by themselves, Prometheus and Grafana:
#   docker compose -f ops/docker/compose.yaml up --build
# Then, inside of the network, whose addresses clients are told:
#   docker compose -f ops/docker/compose.yaml run --rm cli -c -h 10.77.0.11 set hello world
#   docker compose -f ops/docker/compose.yaml run --rm cli --cluster check 10.77.0.11:6379
# Grafana: http://localhost:3000 (admin, admin); Prometheus: http://localhost:9090.
# On Linux the addresses of the network are reachable from the host, too.
x-node: &node
  image: orrery
  restart: on-failure
  stop_grace_period: 60s
  ulimits:
    nofile: 65536

services:
  primary1:
    <<: *node
    build: # the one image for all: services that build the same one at once fail
      context: ../..
      dockerfile: ops/docker/Dockerfile
    command: ["--announce-ip", "10.77.0.11", "--slots", "0-5460", "--shard", "a", "--cluster", "compose",
      "--coordination", "raft", "--bind", "0.0.0.0", "--node-timeout", "5s",
      "--seeds", "10.77.0.11:6379", "10.77.0.12:6379", "10.77.0.13:6379",
      "10.77.0.21:6379", "10.77.0.22:6379", "10.77.0.23:6379"]
    networks: {cluster: {ipv4_address: 10.77.0.11}}
    volumes: [primary1:/data]
  primary2:
    <<: *node
    command: ["--announce-ip", "10.77.0.12", "--slots", "5461-10922", "--shard", "b", "--cluster", "compose",
      "--coordination", "raft", "--bind", "0.0.0.0", "--node-timeout", "5s",
      "--seeds", "10.77.0.11:6379", "10.77.0.12:6379", "10.77.0.13:6379",
      "10.77.0.21:6379", "10.77.0.22:6379", "10.77.0.23:6379"]
    networks: {cluster: {ipv4_address: 10.77.0.12}}
    volumes: [primary2:/data]
  primary3:
    <<: *node
    command: ["--announce-ip", "10.77.0.13", "--slots", "10923-16383", "--shard", "c", "--cluster", "compose",
      "--coordination", "raft", "--bind", "0.0.0.0", "--node-timeout", "5s",
      "--seeds", "10.77.0.11:6379", "10.77.0.12:6379", "10.77.0.13:6379",
      "10.77.0.21:6379", "10.77.0.22:6379", "10.77.0.23:6379"]
    networks: {cluster: {ipv4_address: 10.77.0.13}}
    volumes: [primary3:/data]
  replica1:
    <<: *node
    command: ["--announce-ip", "10.77.0.21", "--role", "replica", "--shard", "a", "--cluster", "compose",
      "--coordination", "raft", "--bind", "0.0.0.0", "--node-timeout", "5s",
      "--seeds", "10.77.0.11:6379", "10.77.0.12:6379", "10.77.0.13:6379",
      "10.77.0.21:6379", "10.77.0.22:6379", "10.77.0.23:6379"]
    networks: {cluster: {ipv4_address: 10.77.0.21}}
    volumes: [replica1:/data]
  replica2:
    <<: *node
    command: ["--announce-ip", "10.77.0.22", "--role", "replica", "--shard", "b", "--cluster", "compose",
      "--coordination", "raft", "--bind", "0.0.0.0", "--node-timeout", "5s",
      "--seeds", "10.77.0.11:6379", "10.77.0.12:6379", "10.77.0.13:6379",
      "10.77.0.21:6379", "10.77.0.22:6379", "10.77.0.23:6379"]
    networks: {cluster: {ipv4_address: 10.77.0.22}}
    volumes: [replica2:/data]
  replica3:
    <<: *node
    command: ["--announce-ip", "10.77.0.23", "--role", "replica", "--shard", "c", "--cluster", "compose",
      "--coordination", "raft", "--bind", "0.0.0.0", "--node-timeout", "5s",
      "--seeds", "10.77.0.11:6379", "10.77.0.12:6379", "10.77.0.13:6379",
      "10.77.0.21:6379", "10.77.0.22:6379", "10.77.0.23:6379"]
    networks: {cluster: {ipv4_address: 10.77.0.23}}
    volumes: [replica3:/data]

  monitor: # docker compose -f ops/docker/compose.yaml exec monitor orrery health 10.77.0.11:6379 --history history.db
    image: orrery-monitor
    build:
      context: ../..
      dockerfile: ops/docker/monitor.Dockerfile
    restart: on-failure
    command: ["monitor", "10.77.0.11:6379", "--name", "compose", "--history", "history.db", "--audit-every", "24h"]
    networks: [cluster]
    volumes: [monitor:/data]

  cli:
    image: redis:7
    entrypoint: ["redis-cli"]
    networks: [cluster]
    profiles: [tools]

  prometheus:
    image: prom/prometheus:v2.53.0
    command: ["--config.file=/etc/prometheus/prometheus.yaml"]
    volumes:
      - ../prometheus/prometheus.yaml:/etc/prometheus/prometheus.yaml:ro
      - ../prometheus/alerts.yaml:/etc/prometheus/alerts.yaml:ro
    networks: [cluster]
    ports: ["9090:9090"]
  grafana:
    image: grafana/grafana:11.1.0
    volumes:
      - ../grafana/datasource.yaml:/etc/grafana/provisioning/datasources/orrery.yaml:ro
      - ../grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/orrery.yaml:ro
      - ../grafana/orrery.json:/var/lib/grafana/dashboards/orrery.json:ro
    networks: [cluster]
    ports: ["3000:3000"]
    depends_on: [prometheus]

networks:
  cluster:
    ipam:
      config: [{subnet: 10.77.0.0/24}]

volumes:
  monitor:
  primary1:
  primary2:
  primary3:
  replica1:
  replica2:
  replica3:
