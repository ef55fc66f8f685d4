# Gives the nodes of docker-compose.yml your extensions (docs/guides/extensions.md). They run with the nodes' rights.
#   dotnet publish Trending/Trending -o extensions/trending
#   docker compose -f docker-compose.yml -f docker-compose.extensions.yml up -d --wait
# EXTENSIONS names another folder than ./extensions. The nodes' user, 1654, must be able to read it.

x-node: &node
  volumes:
    - type: bind
      source: ${EXTENSIONS:-./extensions}
      target: /app/extensions
      read_only: true
      # A mistyped folder must not start the nodes without their extensions.
      bind: { create_host_path: false }

services:
  init: *node
  node1: *node
  node2: *node
  node3: *node
  node4: *node
