#!/usr/bin/env bash
# The overrides for HTTP/3, TURN and Tor, together in a real Docker engine. `./test.sh soak overrides` runs it.
#
#   Vivim.Tests/scripts/compose-overrides.sh [--no-build]      --no-build: uses the images that the engine has
#
# All servers are local: Tor joins a private network on its container's loopback, and has no route out.
# tools/engine.sh finds or starts the engine, and says what the output and the exit code mean.
set -euo pipefail
cd "$(dirname "$0")/../.."
. Vivim.Tests/scripts/tools/engine.sh

tor_network=$tools/../net/tor-testnet.sh
# The ends of a veth pair play this machine and another on the Internet, since coturn relays to no private address.
public=198.51.100.1
outsider=198.51.100.2
export COMPOSE_FILE=docker-compose.yml:deploy/caddy/compose.yml:docker-compose.turn.yml:docker-compose.tor.yml
COMPOSE_FILE+=:$work/local.yml
export VIVIM_HTTP3_HOST=peer.test VIVIM_HTTP3_TLS=$work/tls VIVIM_TURN_HOST=$public VIVIM_PEERS_PRIVACY=any
VIVIM_ICE_SECRET=$(openssl rand -hex 32)
export VIVIM_ICE_SECRET VIVIM_TURN_BIND=$public

cat > "$work/local.yml" << END
services:
  caddy1: &caddy { extra_hosts: ["peer.test:$public"] }
  caddy2: *caddy
  caddy3: *caddy
  caddy4: *caddy
  tor: { volumes: ["$work/torrc:/etc/tor/torrc-defaults:ro"] }
  prometheus: { profiles: [unused] }
  outsider:
    image: $COMPOSE_PROJECT_NAME-coturn
    pull_policy: never
    entrypoint: [turnutils_peer, -L, 0.0.0.0]
    init: true
    network_mode: none
networks:
  tor: { internal: true }
END

logs() { docker compose logs --tail 40; }

down() {
  [ ! -d "$work/tor" ] || bash "$tor_network" stop "$work/tor"
  docker compose down --volumes --remove-orphans --timeout 5
}

up() { docker compose up --detach --wait --wait-timeout 400 "$@"; }

make_certificate() {
  mkdir -p "$work/tls/authorities"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=peer.test \
    -addext subjectAltName=DNS:peer.test -keyout "$work/tls/peer.key" -out "$work/tls/peer.crt"
  cp "$work/tls/peer.crt" "$work/tls/authorities"
  chown -R 1654 "$work/tls"
}

find_pid() { docker inspect --format '{{.State.Pid}}' "$(docker compose ps --quiet "$1")"; }

run_outside() { nsenter --target "$(find_pid outsider)" --net "$@"; }

# The pair vanishes with the container.
start_outsider() {
  docker compose up --detach outsider
  ip link add vivim-public type veth peer name eth0 netns "$(find_pid outsider)"
  ip address add $public/24 dev vivim-public
  ip link set vivim-public up
  run_outside ip address add $outsider/24 dev eth0
  run_outside ip link set eth0 up
}

# The authorities need the container's namespace, so Tor starts offline and learns of them afterwards.
start_tor() {
  local pid placeholder='DirAuthority 127.0.0.1:1 ffffffffffffffffffffffffffffffffffffffff'
  printf '%s\n' 'TestingTorNetwork 1' 'DisableNetwork 1' "$placeholder" > "$work/torrc"
  docker compose up --detach tor
  pid=$(find_pid tor)
  SCHED=Vanilla nsenter --target "$pid" --net bash "$tor_network" start "$work/tor" 3 1
}

join_tor() {
  bash "$tor_network" wait "$work/tor"
  cat - "$work/tor/dirauths" <<< 'TestingTorNetwork 1' > "$work/torrc"
  kill -HUP "$(find_pid tor)"
}

# doctor_says NODE PATTERN...
doctor_says() {
  local pattern
  docker compose exec -T "node$1" vivim net doctor | tee "$work/doctor" || true
  for pattern in "${@:2}"; do grep -Eq "^$pattern" "$work/doctor" || return; done
}

# A node dials its own announced addresses, and asks coturn for an allocation.
transports_work() {
  local node
  for node; do within 240 doctor_says "$node" 'http3 +works' 'tor +works' 'webrtc +(works|dials-only)'; done
}

# relays OPTION...: coturn's own client sends through the published ports, and gets all back.
relays() {
  docker compose exec -T outsider timeout 60 turnutils_uclient -W "$VIVIM_ICE_SECRET" -c -n 10 "$@" $public |
    tee "$work/relayed"
  grep -Eq 'tot_send_msgs=([1-9][0-9]*), tot_recv_msgs=\1$' "$work/relayed"
}

answers_http3() {
  printf '\x13/multistream/1.0.0\n\x07/noise\n' > "$work/proposal"
  run_outside timeout 30 gtlsclient --quiet --exit-on-all-streams-close --http-method=POST --data="$work/proposal" \
    --download="$work" --sni=peer.test $public 4441 https://peer.test:4441/vivim/stream/1
  cmp "$work/proposal" "$work/1"
}

node_returns() {
  docker compose kill node4
  docker compose restart caddy3
  up
  transports_work 3 4
}

tor_only() {
  COMPOSE_FILE=docker-compose.yml:docker-compose.tor.yml VIVIM_PEERS_PRIVACY=tor-only up --no-deps node4
  within 240 doctor_says 4 'tor +works' 'websocket +off'
}

if [ "$(id -u)" -ne 0 ] || [ ! -e "$tor_network" ] || ! hash tor-gencert caddy gtlsclient; then
  rm -r "$work"
  skip "the overrides need root, tor, caddy, ngtcp2-client, and the folder ../shared"
fi
prepare
add_caddy_image
[ "${1:-}" = --no-build ] || check "the images build" docker compose build
check "a certificate" make_certificate
check "another machine" start_outsider
check "a private Tor network" start_tor
check "up, while Tor is offline" up
check "the Tor network has formed" join_tor
check "each node answers by HTTP/3 and at its onion address, and coturn takes its credential" transports_work 1 2 3 4
check "another machine reaches a node by HTTP/3" answers_http3
check "coturn relays to another machine" relays -e $outsider
check "coturn relays between two allocations" relays -y
check "coturn relays for clients on TCP" relays -y -t
check "a killed node and a restarted Caddy serve again" node_returns
check "a tor-only node answers at its onion address" tor_only
