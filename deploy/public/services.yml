# What compose.yml and cluster.yml share.
services:
  caddy:
    extends: { file: ../caddy/service.yml, service: caddy }
    environment:
      DOMAIN: ${DOMAIN:?set it to this machine's public name, such as vivim.example}
      CADDY_OPTIONS: ${CADDY_OPTIONS:-}
      XDG_CONFIG_HOME: /tmp
      XDG_DATA_HOME: /var/tmp
    # A new volume takes the rights of its folder, and this one is open to a user other than root.
    volumes: [certificates:/var/tmp]
    # Only IPv4: Docker would show all callers by IPv6 under one address.
    ports: ["${BIND:-0.0.0.0}:80:80", "${BIND:-0.0.0.0}:443:443", "${BIND:-0.0.0.0}:443:443/udp"]
    networks: { front: { ipv4_address: "${FRONT_NET:-10.213.44}.2" } }
    healthcheck:
      # Healthy once it has a certificate, so that `up --wait` fails for a domain that does not lead here.
      test: [CMD-SHELL, 'find /var/tmp/caddy/certificates -iname "$$DOMAIN.crt" | grep -q .']
      interval: 5s
      start_period: 120s

  node:
    environment:
      VIVIM_PUBLIC_URL: https://${DOMAIN:-}
      VIVIM_LIMITS_TRUSTED_PROXIES: ${FRONT_NET:-10.213.44}.2
      VIVIM_PEERS_TRUSTED_PROXIES: ${FRONT_NET:-10.213.44}.2
      VIVIM_PEERS_LISTEN: /ip4/0.0.0.0/tcp/4002/ws
      VIVIM_PEERS_ANNOUNCE: /dns4/${DOMAIN:-}/tcp/443/wss
      VIVIM_GENESIS_REGISTRATION_WORK_BITS: ${VIVIM_GENESIS_REGISTRATION_WORK_BITS:-auto}
      VIVIM_RESIDENTS_POLICY: ${VIVIM_RESIDENTS_POLICY:-auto}
      VIVIM_OPERATOR_NAME: ${VIVIM_OPERATOR_NAME:-${DOMAIN:-}}
      VIVIM_OPERATOR_RULES: ${VIVIM_OPERATOR_RULES:-}
      VIVIM_OPERATOR_CONTACT: ${VIVIM_OPERATOR_CONTACT:-}
