# Puts the front of compose.yml before the cluster of docker-compose.yml. docs/operations/public.md explains it.
#   docker compose -f docker-compose.yml -f deploy/public/cluster.yml up -d --build --wait
# Compose resolves paths from the first file's folder.

x-node: &node
  extends: { file: deploy/public/services.yml, service: node }
  env_file: [{ path: .env, required: false }]
  networks: [default, front]

services:
  caddy:
    extends: { file: deploy/public/services.yml, service: caddy }
    environment:
      HTTP_NODES: node1:8080 node2:8080 node3:8080 node4:8080
      GRPC_NODES: node1:8081 node2:8081 node3:8081 node4:8081
      PEER_NODE: node1:4002
      HEALTH_PATH: /servez
    ports: ["${BIND:-0.0.0.0}:4442-4444:4442-4444"]
    configs:
      - source: cluster-front
        target: /etc/caddy/Caddyfile
      - source: front
        target: /etc/caddy/public.Caddyfile

  init: *node
  node1: *node

  node2:
    <<: *node
    environment: { VIVIM_PEERS_ANNOUNCE: "/dns4/${DOMAIN:-}/tcp/4442/wss" }

  node3:
    <<: *node
    environment: { VIVIM_PEERS_ANNOUNCE: "/dns4/${DOMAIN:-}/tcp/4443/wss" }

  node4:
    <<: *node
    environment: { VIVIM_PEERS_ANNOUNCE: "/dns4/${DOMAIN:-}/tcp/4444/wss" }

  postgres:
    environment:
      POSTGRES_PASSWORD: ${VIVIM_DATABASE_PASSWORD:?a public cluster needs a password of its own}

configs:
  cluster-front: { file: ./deploy/caddy/cluster.Caddyfile }
  front: { file: ./deploy/caddy/public.Caddyfile }

volumes: { certificates: }

networks:
  # Caddy talks to strangers, so it shares no network with the database. A node knows its proxy by a fixed address.
  front:
    ipam:
      config:
        - subnet: ${FRONT_NET:-10.213.44}.0/24
          gateway: ${FRONT_NET:-10.213.44}.1
          ip_range: ${FRONT_NET:-10.213.44}.128/25
