# Adds Petabridge.Cmd to the nodes of docker-compose.yml. That build has never been compiled: see docs/operations/cluster.md.
#   docker compose -f docker-compose.yml -f docker-compose.pbm.yml up -d --build --wait
# pbm has no authentication. Never publish its ports beyond 127.0.0.1.

x-pbm: &pbm
  # A name of its own keeps this build out of a later start without the override.
  image: vivim-pbm
  # A published port does not reach the container's own loopback.
  environment: { VIVIM_PBM_HOST: 0.0.0.0, VIVIM_PBM_PORT: "9110" }

services:
  init:
    image: vivim-pbm
    build:
      context: .
      args: { PETABRIDGE_CMD: "true" }

  node1:
    <<: *pbm
    ports: [127.0.0.1:9110:9110]

  node2:
    <<: *pbm
    ports: [127.0.0.1:9111:9110]

  node3:
    <<: *pbm
    ports: [127.0.0.1:9112:9110]

  node4:
    <<: *pbm
    ports: [127.0.0.1:9113:9110]
