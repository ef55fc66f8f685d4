#!/usr/bin/env bash
# deploy/public in a real Docker engine: first the lone node, then the cluster. `./test.sh soak public` runs it.
#
#   Vivim.Tests/scripts/compose-public.sh [--no-build]      --no-build: uses the image that the engine has
#
# Certificates come from a pebble in a container, and ports are published on loopback only.
# tools/engine.sh finds or starts the engine, and says what the output and the exit code mean.
set -euo pipefail
cd "$(dirname "$0")/../.."
. Vivim.Tests/scripts/tools/engine.sh

export COMPOSE_FILE=deploy/public/compose.yml:$work/local.yml:$work/lone.yml
export DOMAIN=vivim.test BIND=127.0.0.1 CADDY_OPTIONS='acme_ca https://pebble:14000/dir' FRONT_NET=10.213.45
export VIVIM_OPERATOR_RULES='No advertising.'
visitor_address=$FRONT_NET.9
acme=$work/acme

cat > "$work/local.yml" << END
services:
  caddy:
    environment: { SSL_CERT_FILE: /acme/pebble.crt }
    volumes: ["$acme:/acme:ro"]
    networks: { front: { aliases: [$DOMAIN] } }
  pebble:
    image: debian:trixie-slim
    command: [/acme/pebble, -config, /acme/pebble.json]
    environment: { PEBBLE_VA_NOSLEEP: "1", PEBBLE_WFE_NONCEREJECT: "0" }
    init: true
    volumes: ["$acme:/acme:ro"]
    networks: [front]
    ports: [127.0.0.1::15000]
  visitor:
    image: vivim
    entrypoint: [sleep, infinity]
    init: true
    environment: { VIVIM_NODE: "https://$DOMAIN", SSL_CERT_FILE: /acme/root.crt, XDG_CONFIG_HOME: /tmp }
    volumes: ["$acme:/acme:ro"]
    networks: { front: { ipv4_address: $visitor_address } }
END
trusting="{ environment: { SSL_CERT_FILE: /acme/root.crt }, volumes: ['$acme:/acme:ro'] }"
echo "services: { node: $trusting }" > "$work/lone.yml"
echo "services: { node3: $trusting, prometheus: { profiles: [unused] } }" > "$work/cluster.yml"

logs() { docker compose logs --tail 60; }

down() { docker compose down --volumes --remove-orphans --timeout 5; }

up() { docker compose up --detach --wait --wait-timeout 400 "$@"; }

# get PATH OPTION...
get() {
  curl -sS --max-time 60 --noproxy '*' --cacert "$acme/root.crt" --resolve $DOMAIN:443:$BIND "https://$DOMAIN$1" "${@:2}"
}

# at SERVICE ARG...: the command line in a container.
at() { docker compose exec -T "$1" vivim "${@:2}"; }

# says PATTERN COMMAND...
says() {
  "${@:2}" 2>&1 | tee "$work/answer" || true
  grep -Eq "$1" "$work/answer"
}

# Pebble makes a new root at each start.
start_pebble() {
  install -D "$(command -v pebble)" "$acme/pebble"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=pebble \
    -addext subjectAltName=DNS:pebble,IP:127.0.0.1 -keyout "$acme/pebble.key" -out "$acme/pebble.crt"
  cat > "$acme/pebble.json" << END
{ "pebble": { "listenAddress": ":14000", "managementListenAddress": ":15000", "httpPort": 80, "tlsPort": 443,
  "certificate": "/acme/pebble.crt", "privateKey": "/acme/pebble.key" } }
END
  up pebble
  within 60 curl -fsS --noproxy '*' --cacert "$acme/pebble.crt" -o "$acme/root.crt" \
    "https://$(docker compose port pebble 15000)/roots/0"
}

serves_http() {
  local path
  within 60 says /assets/ get /
  says "^https://$DOMAIN/public" curl -sS --noproxy '*' -H "Host: $DOMAIN" -w '%{redirect_url}' http://$BIND/public
  says 'jsonrpc.*TOKEN_MISSING' get /mcp -X POST
  for path in /metrics /Metrics/ /%6detrics /v1/../metrics; do says '404$' get $path --path-as-is -w '%{http_code}'; done
  says ORIGIN_REFUSED get /public -H 'Origin: https://other.test'
}

serves_grpc() {
  at visitor key new ann
  at visitor id register --key ann
  says NOT_AN_OPERATOR at visitor cluster leader --key ann --json
  says "at $visitor_address may not call" docker compose logs
}

# The doctor dials the node's announced address.
serves_peers() { within 120 says '^websocket +works' at "$1" net doctor; }

serves_browsers() {
  PUBLIC_CONTAINER=$(docker compose ps --quiet node) npm --prefix apps/Vivim.Web run e2e -- public.spec
}

survives_recreation() {
  docker compose stop pebble
  up --force-recreate node caddy
  within 60 at visitor id show ann
}

# The commands of docs/operations/public.md, with new volumes.
restores() {
  at node backup create
  docker compose cp node:/code/backup-code "$work"
  docker compose cp node:/backups "$work"
  docker compose rm --stop --force node
  docker volume rm "$COMPOSE_PROJECT_NAME"_{data,backups,code}
  tar -c -C "$work/backups" . | docker compose run --rm -T --entrypoint tar node -x -C /backups
  docker compose run --rm -T --entrypoint vivim node backup restore /backups --to /data --code - < "$work/backup-code"
  docker compose run --rm -T node init --recover-validator --accept-risk
  up node
  within 60 at visitor id show ann
}

# Whichever node has served this caller, the others take over.
fails_over() {
  local node
  for node in node{1..4}; do
    docker compose kill "$node"
    within 120 get /v1/status --fail
    within 120 at visitor id show ann
    up --no-deps "$node"
  done
}

if ! hash pebble caddy chromium npm; then
  rm -r "$work"
  skip "the public front needs pebble, caddy, chromium and npm"
fi
prepare
add_caddy_image
[ "${1:-}" = --no-build ] || check "the image builds" docker compose build
DOMAIN='' check "a domain is required" says 'DOMAIN is missing' docker compose config
# At the default price, an unlucky browser would exceed the test's timeouts.
export VIVIM_GENESIS_REGISTRATION_WORK_BITS=14
check "a local certificate authority" start_pebble
check "up, with a certificate by ACME" up
check "the app and MCP over HTTPS, without the metrics" serves_http
check "gRPC, with the caller's address in the log" serves_grpc
check "peers over wss" serves_peers node
check "a browser joins by invitation and posts, and a moderator takes the reported post down" serves_browsers
check "new containers have the data and the certificate" survives_recreation
check "a backup and its code restore the node" restores
check "down" down

COMPOSE_FILE=docker-compose.yml:deploy/public/cluster.yml:$work/local.yml:$work/cluster.yml
VIVIM_DATABASE_PASSWORD='' check "a cluster requires a password" says 'PASSWORD is missing' docker compose config
VIVIM_DATABASE_PASSWORD=$(openssl rand -hex 16)
export VIVIM_DATABASE_PASSWORD
check "a new certificate authority" start_pebble
check "the cluster is up" up
check "the cluster serves HTTPS" serves_http
check "the cluster serves gRPC" serves_grpc
check "a peer reaches the node that it dials" serves_peers node3
check "callers are served while each node in turn is down" fails_over
