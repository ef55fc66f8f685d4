#!/usr/bin/env bash
# usage: deploy.sh GATEWAY.dll CLI.dll
# Checks the files in deploy/: systemd reads the unit, and the command line and curl use a real node through nginx over TLS.
# Compose also renders the overrides for Petabridge.Cmd, Tor, coturn and Patroni.
set -Eeuo pipefail
cd "$(dirname "$0")/../.."
gateway=$1 cli=$2
PATH=$PATH:/usr/sbin
for program in systemd-analyze nginx openssl curl python3; do
  command -v $program > /dev/null || { echo "SKIPPED: $program is not installed"; exit 77; }
done
work=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; wait; rm -rf "$work"' EXIT
trap 'echo "FAIL  line $LINENO"; tail -n 20 "$work"/*.log' ERR

# systemd-analyze only warns about a misspelt key.
complaints=$(systemd-analyze verify deploy/vivim.service 2>&1)
[ -z "$(grep vivim <<< "$complaints")" ] || { echo "$complaints"; false; }
echo "PASS  systemd accepts the unit"

# Rendering needs no engine. The port of pbm has no authentication, so no address but loopback may publish it.
compose=(docker compose)
"${compose[@]}" version > /dev/null 2>&1 || compose=(docker-compose)
if "${compose[@]}" version --short 2> /dev/null | grep -qv '^1\.'; then
  "${compose[@]}" -f docker-compose.yml -f docker-compose.pbm.yml config --format json | python3 Vivim.Tests/scripts/pbm_override.py
  echo "PASS  the pbm override builds the host, and publishes it only on 127.0.0.1"
  render_tor() { "${compose[@]}" -f docker-compose.yml -f docker-compose.tor.yml config --format json; }
  VIVIM_PEERS_PRIVACY='' render_tor | python3 Vivim.Tests/scripts/tor_override.py prefer-tor
  VIVIM_PEERS_PRIVACY=tor-only render_tor | python3 Vivim.Tests/scripts/tor_override.py tor-only
  echo "PASS  the Tor override confines Tor, and gives each node its sockets"
  # render_turn HOST SECRET
  render_turn() {
    VIVIM_TURN_HOST=$1 VIVIM_ICE_SECRET=$2 \
      "${compose[@]}" -f docker-compose.yml -f docker-compose.turn.yml config --format json
  }
  render_turn turn.example.org c0ffee | python3 Vivim.Tests/scripts/turn_override.py turn.example.org c0ffee
  [[ $(render_turn '' c0ffee 2>&1 || true) == *'VIVIM_TURN_HOST is missing'* ]]
  [[ $(render_turn turn.example.org '' 2>&1 || true) == *'VIVIM_ICE_SECRET is missing'* ]]
  echo "PASS  the TURN override confines coturn, publishes its ports, and needs a host and a secret"
  # render_patroni PASSWORD FILES
  render_patroni() {
    DATABASE_ADMIN_PASSWORD=$1 COMPOSE_FILE=docker-compose.yml:$2 DOMAIN=vivim.example VIVIM_DATABASE_PASSWORD=beef \
      "${compose[@]}" config --format json
  }
  patroni=deploy/patroni/compose.yml
  for files in $patroni $patroni:deploy/public/cluster.yml deploy/public/cluster.yml:$patroni; do
    render_patroni c0ffee "$files" | python3 Vivim.Tests/scripts/patroni_override.py c0ffee
  done
  [[ $(render_patroni '' $patroni 2>&1 || true) == *'DATABASE_ADMIN_PASSWORD is missing'* ]]
  echo "PASS  the Patroni override keeps etcd and its own password from the nodes, also behind the public front"
else
  echo "SKIPPED: the overrides need Docker Compose 2 or later"
fi

# Below the ephemeral range, where another test's connection could take a port before the node has bound it.
read -r http grpc https grpcs < <(python3 -c '
import socket
print(*[port for port in range(19100, 19200) if socket.socket().connect_ex(("127.0.0.1", port))][:4])')
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost -addext subjectAltName=DNS:localhost \
  -keyout "$work/public.key" -out "$work/public.crt" 2> /dev/null
{
  echo "daemon off; master_process off; pid $work/nginx.pid; events {} http { access_log off;"
  for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $work/$kind;"; done
  sed "s#/etc/vivim#$work#; s/:8080/:$http/; s/:8081/:$grpc/; s/ 8443/ 127.0.0.1:$https/; s/ 8444/ 127.0.0.1:$grpcs/" deploy/nginx.conf
  echo "}"
} > "$work/nginx.conf"
nginx -e "$work/nginx.log" -c "$work/nginx.conf" &
VIVIM_LIMITS_TRUSTED_PROXIES=127.0.0.2 \
  dotnet "$gateway" --data "$work/data" --http-port "$http" --grpc-port "$grpc" > "$work/node.log" 2>&1 &

export SSL_CERT_FILE=$work/public.crt XDG_CONFIG_HOME=$work no_proxy=localhost
get() { curl -sS --cacert "$SSL_CERT_FILE" "https://localhost:$https$1" "${@:2}"; }
vivim() { dotnet "$cli" --node "https://localhost:$grpcs" "$@"; }

get /readyz --fail --retry 180 --retry-delay 1 --retry-all-errors > /dev/null 2>&1
for path in /metrics /Metrics /metrics/; do [ "$(get $path -o /dev/null -w '%{http_code}')" = 404 ]; done
echo "PASS  HTTP over TLS, without the metrics"

get /public --fail -o /dev/null
head -c 5 /dev/zero | get /vivim.v1.Chain/GetStatus --data-binary @- -o "$work/status" \
  -H 'Content-Type: application/grpc-web+proto' -H "Origin: https://localhost:$https"
grep -aq 'grpc-status: 0' "$work/status"
echo "PASS  the web app and its calls over TLS"

get /mcp -X POST -D - -o /dev/null | grep -F "resource_metadata=\"https://localhost:$https/.well-known/" > /dev/null
get /.well-known/oauth-authorization-server --fail | grep -F "\"https://localhost:$https/oauth/token\"" > /dev/null
echo "PASS  an MCP client finds where to sign in over TLS"

vivim key new alice > /dev/null
vivim id register --key alice > /dev/null
[ "$(vivim cluster leader --key "$work/data/keys/operator.key")" = local ]
echo "PASS  a transaction and an operator's call by gRPC over TLS"

get /v1/preferences -4 --interface 127.0.0.7 -H 'X-Forwarded-For: 192.0.2.1' -o /dev/null
curl -sS -4 --interface 127.0.0.8 -H 'X-Forwarded-For: 192.0.2.1' --cacert "$SSL_CERT_FILE" -o /dev/null \
  -H 'Content-Type: application/grpc' -X POST "https://localhost:$grpcs/vivim.v1.Cluster/ListNodes"

head -c 3000000 /dev/urandom > "$work/file"
cid=$(vivim content put "$work/file" --key alice --json | grep -o '"cid":"[^"]*' | cut -d '"' -f 4)
get "/v1/files/$cid" --fail | cmp - "$work/file"
echo "PASS  a file of 3 MB goes up by gRPC and comes down by HTTP"

# The stream never ends, so a proxy that buffers would deliver nothing.
get '/v1/events?watch=true&from=1:0' -N -H 'Accept: text/event-stream' --max-time 5 > "$work/events.log" 2>&1 || true
grep -q IDENTITY_REGISTERED "$work/events.log"
echo "PASS  events arrive while their stream is open"

grep -q 'at 127.0.0.7 may not call' "$work/node.log"
grep -q 'at 127.0.0.8 may not call' "$work/node.log"
echo "PASS  the log has the callers' own addresses, by HTTP and by gRPC"
