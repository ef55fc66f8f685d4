# A public node behind Caddy, with automatic TLS. docs/operations/public.md explains it. In this folder:
#   echo DOMAIN=vivim.example > .env
#   docker compose up -d --build --wait
#   docker compose exec node vivim resident invite

name: vivim-public

services:
  caddy:
    extends: { file: services.yml, service: caddy }
    environment: { HTTP_NODES: "node:8080", GRPC_NODES: "node:8081", PEER_NODE: "node:4002" }
    configs:
      - source: front
        target: /etc/caddy/Caddyfile

  node:
    extends: { file: services.yml, service: node }
    build: ../..
    image: vivim
    # Any other setting goes there, as its VIVIM_ variable.
    env_file: [{ path: .env, required: false }]
    environment:
      # No port of the node is published.
      VIVIM_HTTP_HOST: 0.0.0.0
      VIVIM_GRPC_HOST: 0.0.0.0
      VIVIM_INSECURE_BIND: "true"
      VIVIM_WORKERS_BACKUP_DIRECTORY: /backups
      # The node makes this key at its first start. `docker compose exec node vivim ...` uses it.
      VIVIM_OPERATOR_KEY: /data/keys/operator.key
    volumes: [data:/data, "${BACKUPS:-backups}:/backups", code:/code]
    networks: [front]
    healthcheck:
      test: [CMD, dotnet, Vivim.Gateway.dll, healthcheck]
      interval: 10s
      timeout: 10s
      retries: 6
      start_period: 120s
    logging:
      driver: json-file
      options: { max-size: 10m, max-file: "5" }
    restart: unless-stopped
    stop_grace_period: 45s
    read_only: true
    tmpfs: /tmp
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]

configs:
  front: { file: ../caddy/public.Caddyfile }

volumes: { data: , backups: , code: , certificates: }

networks:
  # The node knows its proxy by a fixed address.
  front:
    ipam:
      config:
        - subnet: ${FRONT_NET:-10.213.44}.0/24
          gateway: ${FRONT_NET:-10.213.44}.1
          ip_range: ${FRONT_NET:-10.213.44}.128/25
