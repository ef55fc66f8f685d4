# A cluster of four nodes with a validator each, their database, and a Prometheus that watches them. See docs/operations/cluster.md.
#   docker compose up -d --wait        docker compose down -v
# Everything is published on loopback only. The database's password is for demonstration: set VIVIM_DATABASE_PASSWORD before the first start.

name: vivim

# No container's log takes more than 50 MB; what is older goes.
x-logging: &logging
  driver: json-file
  options: { max-size: 10m, max-file: "5" }

x-node: &node
  image: vivim
  logging: *logging
  command: [--config, /etc/vivim/cluster.conf]
  configs: &settings
    - source: cluster
      target: /etc/vivim/cluster.conf
  depends_on:
    postgres: { condition: service_healthy }
    init: { condition: service_completed_successfully }
  # A node that the others have shut out ends, and joins anew.
  restart: unless-stopped
  healthcheck:
    test: [CMD, dotnet, Vivim.Gateway.dll, healthcheck, --config, /etc/vivim/cluster.conf]
    interval: 10s
    timeout: 10s
    retries: 6
    start_period: 120s
  # Longer than the phases of an orderly stop: hand over the validator and the pool, leave the cluster, end the connections.
  stop_grace_period: 45s
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]

x-environment: &environment
  VIVIM_DATABASE_PASSWORD: ${VIVIM_DATABASE_PASSWORD:-for-demonstration-only}
  # Who `docker compose exec node1 vivim ...` acts as.
  VIVIM_KEY: /network/keys/operator.key
  # The nodes share this directory for their backups and logs, which cover PostgreSQL too. An empty value turns them off.
  VIVIM_WORKERS_BACKUP_DIRECTORY: ${VIVIM_WORKERS_BACKUP_DIRECTORY-/backups}
  VIVIM_WORKERS_BACKUP_KEEP: ${VIVIM_WORKERS_BACKUP_KEEP:-3}

services:
  # Writes genesis, keys, the backup code, the signers' rows and the nodes' certificates once; later it finds them, renews certificates that are near their end, and ends.
  init:
    build: .
    image: vivim
    logging: *logging
    command: [init, --config, /etc/vivim/cluster.conf]
    configs: *settings
    environment: *environment
    volumes: [network:/network, "${BACKUPS:-backups}:/backups", code:/code]
    depends_on:
      postgres: { condition: service_healthy }
    read_only: true
    tmpfs: /tmp
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]

  node1:
    <<: *node
    environment: { <<: *environment, VIVIM_CLUSTER_NAME: node1, VIVIM_CLUSTER_HOST: node1, VIVIM_CLUSTER_HOME_OF: "1" }
    volumes: [node1:/data, network:/network:ro, "${BACKUPS:-backups}:/backups", code:/code]
    ports: [127.0.0.1:8081:8081, 127.0.0.1:8080:8080]

  node2:
    <<: *node
    environment: { <<: *environment, VIVIM_CLUSTER_NAME: node2, VIVIM_CLUSTER_HOST: node2, VIVIM_CLUSTER_HOME_OF: "2" }
    volumes: [node2:/data, network:/network:ro, "${BACKUPS:-backups}:/backups", code:/code]
    ports: [127.0.0.1:8082:8081]

  node3:
    <<: *node
    environment: { <<: *environment, VIVIM_CLUSTER_NAME: node3, VIVIM_CLUSTER_HOST: node3, VIVIM_CLUSTER_HOME_OF: "3" }
    volumes: [node3:/data, network:/network:ro, "${BACKUPS:-backups}:/backups", code:/code]
    ports: [127.0.0.1:8083:8081]

  node4:
    <<: *node
    environment: { <<: *environment, VIVIM_CLUSTER_NAME: node4, VIVIM_CLUSTER_HOST: node4, VIVIM_CLUSTER_HOME_OF: "4" }
    volumes: [node4:/data, network:/network:ro, "${BACKUPS:-backups}:/backups", code:/code]
    ports: [127.0.0.1:8084:8081]

  postgres:
    image: postgres:17
    logging: *logging
    # The default, said because the promise of every acknowledgement and every vote rests on it.
    # A node may open 50 connections, and 20 remain for init, dumps and operators.
    command: [postgres, -c, synchronous_commit=on, -c, max_connections=220]
    environment:
      POSTGRES_USER: vivim
      POSTGRES_DB: vivim
      # Of a new database: a page that is not as it was written gives an error and no data.
      POSTGRES_INITDB_ARGS: --data-checksums
      POSTGRES_PASSWORD: ${VIVIM_DATABASE_PASSWORD:-for-demonstration-only}
    volumes: [postgres:/var/lib/postgresql/data]
    healthcheck:
      # By TCP: while the image prepares a new database, only the socket answers.
      test: [CMD, pg_isready, -h, 127.0.0.1, -U, vivim, -d, vivim]
      interval: 2s
      timeout: 5s
      retries: 30
    restart: unless-stopped
    stop_grace_period: 30s
    security_opt: [no-new-privileges:true]

  prometheus:
    image: prom/prometheus:v2.53.0
    logging: *logging
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml
      - source: alerts
        target: /etc/prometheus/alerts.yml
    volumes: [prometheus:/prometheus]
    ports: [127.0.0.1:9090:9090]
    healthcheck:
      test: [CMD, promtool, check, ready]
      interval: 5s
      timeout: 5s
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]

configs:
  cluster: { file: ./hocon/cluster.conf }
  prometheus: { file: ./monitoring/prometheus.yml }
  alerts: { file: ./monitoring/alerts.yml }

volumes: { network: , backups: , code: , node1: , node2: , node3: , node4: , postgres: , prometheus: }
