# Makes docker-compose.yml the cluster of one operator among several on this machine: two nodes and their database.
# two-operators.sh starts it once for each operator, and sets the variables. docs/guides/network.md explains it. Needs Compose 2.24.4.
#
# Each node is on two networks. Its service name exists on both, and at every operator, so each network gets a name of its own:
#   default   the operator's own network   node1.internal   Akka.Remote (4053), PostgreSQL
#   between   shared by all operators      node1.ann.test   libp2p (4001)

x-cluster: &cluster
  VIVIM_CLUSTER_SEED_NODES: node1.internal:4053, node2.internal:4053
  VIVIM_GENESIS_VALIDATORS: "2"
  VIVIM_PEERS_LISTEN: /ip4/0.0.0.0/tcp/4001

services:
  init:
    environment: *cluster

  node1:
    environment:
      <<: *cluster
      VIVIM_CLUSTER_HOST: node1.internal
      # Members of a cluster trust each other, so remoting must not listen on the shared network.
      VIVIM_CLUSTER_BIND_HOST: node1.internal
      VIVIM_PEERS_ANNOUNCE: /dns4/node1.${OPERATOR:?}.test/tcp/4001
    networks:
      default: { aliases: [node1.internal] }
      between: { aliases: ["node1.${OPERATOR:?}.test"] }
    ports: !override ["127.0.0.1:${NODE1_PORT:?}:8081"]

  node2:
    environment:
      <<: *cluster
      VIVIM_CLUSTER_HOST: node2.internal
      VIVIM_CLUSTER_BIND_HOST: node2.internal
      VIVIM_PEERS_ANNOUNCE: /dns4/node2.${OPERATOR:?}.test/tcp/4001
    networks:
      default: { aliases: [node2.internal] }
      between: { aliases: ["node2.${OPERATOR:?}.test"] }
    ports: !override ["127.0.0.1:${NODE2_PORT:?}:8081"]

  # Compose skips a service whose profile nobody asks for.
  node3: { profiles: [unused] }
  node4: { profiles: [unused] }
  prometheus: { profiles: [unused] }

networks:
  between: { external: true, name: "${BETWEEN:?}" }
