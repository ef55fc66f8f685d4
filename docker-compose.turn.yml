# Adds coturn to docker-compose.yml, as the STUN and TURN server of calls and of WebRTC between nodes.
#   export VIVIM_TURN_HOST=turn.example.org VIVIM_ICE_SECRET=$(openssl rand -hex 32)
#   docker compose -f docker-compose.yml -f docker-compose.turn.yml up -d --build --wait
# Unlike the rest, coturn is published on every IPv4 address. So its secret has no default.
# If the public address is on one of this machine's interfaces, also set VIVIM_TURN_BIND to it. Otherwise Docker's proxy
# may answer the nodes from another address, and they ignore that.

x-shared: &shared
  VIVIM_ICE_SECRET: ${VIVIM_ICE_SECRET:?set it to a random secret, as from openssl rand -hex 32}

# A node does not wait for coturn: it works without.
x-node: &node
  environment:
    <<: *shared
    VIVIM_ICE_SERVERS: >-
      stun:${VIVIM_TURN_HOST:-}:3478, turn:${VIVIM_TURN_HOST:-}:3478, turn:${VIVIM_TURN_HOST:-}:3478?transport=tcp

services:
  coturn:
    build: deploy/coturn
    logging:
      driver: json-file
      options: { max-size: 10m, max-file: "5" }
    environment:
      <<: *shared
      VIVIM_TURN_HOST: ${VIVIM_TURN_HOST:?set it to the public host name or IPv4 address of this machine}
    # The range is that of turnserver.conf. Each port must keep its number, because coturn tells it to its clients.
    ports:
      - ${VIVIM_TURN_BIND:-0.0.0.0}:3478:3478/udp
      - ${VIVIM_TURN_BIND:-0.0.0.0}:3478:3478/tcp
      - ${VIVIM_TURN_BIND:-0.0.0.0}:61000-61511:61000-61511/udp
    # coturn talks to strangers, so it shares no network with the nodes and their database, nor the host's.
    networks: [turn]
    healthcheck:
      # The client waits for ever if no answer comes.
      test: [CMD, timeout, "3", turnutils_stunclient, 127.0.0.1]
      interval: 10s
      timeout: 5s
      start_period: 10s
    restart: unless-stopped
    read_only: true
    tmpfs: /tmp
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]

  node1: *node
  node2: *node
  node3: *node
  node4: *node

networks: { turn: }
