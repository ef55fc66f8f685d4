#!/usr/bin/env bash
# docker-compose.yml as users run it, in a real Docker engine: up, load, verify, lose a node, stop, start, down.
#
#   Vivim.Tests/scripts/compose.sh [--faults] [GRAPH]      GRAPH: a file to load, such as ../shared/data/ego-facebook.txt; otherwise a small generated graph
#   Vivim.Tests/scripts/compose.sh --short                 only up, load, verify, confinement, the README's commands, and down;
#                                            the image gets the programs that this checkout has built
#   Vivim.Tests/scripts/compose.sh --build-only            builds the image, so that a later run finds it in the cache
#
# --faults: also kills a node, splits the nodes two and two, and takes PostgreSQL away, each while a graph is loaded.
# Then it has a node leave.
# tools/engine.sh finds or starts the engine, and says what the output and the exit code mean.
set -euo pipefail
cd "$(dirname "$0")/../.."
. Vivim.Tests/scripts/tools/engine.sh

with_faults=
if [ "${1:-}" = --faults ]; then with_faults=yes; shift; fi
short=
if [ "${1:-}" = --short ]; then short=yes; shift; fi
build_only=
if [ "${1:-}" = --build-only ]; then build_only=yes; shift; fi
graph=${1:-}
# One worker has something to do while the test runs: otherwise it is once an hour.
export COMPOSE_FILE=docker-compose.yml:$work/busy.yml
echo 'services: { node2: { environment: { VIVIM_WORKERS_GC_SCHEDULE: every 5s } } }' > "$work/busy.yml"

logs() { docker compose logs --tail 40; }

down() { docker compose down --volumes --timeout 5; }

up() { docker compose up --detach --wait --wait-timeout 240; }

all_healthy() { [ "$(docker compose ps --format '{{.Health}}' | sort | uniq -c | xargs)" = "6 healthy" ]; }

load() {
  if [ -n "$graph" ]; then vivim 2 load graph "$graph" --json; else vivim 2 load graph --generate people=100,edges=1000,seed=1 --json; fi | tee "$work/load"
  grep -q '"rejected":0,"lost":0,' "$work/load"
}

verify() { vivim "$1" chain verify --json | tee "$work/verify" && grep -q '"matches":true' "$work/verify"; }

# A file that one node has taken gets its second replica, and another node serves it.
file_travels() {
  local cid
  vivim 1 key new ann
  vivim 1 id register --key ann
  head -c 3000000 /dev/urandom > "$work/file"
  cid=$(vivim 1 content put "$work/file" --key ann --json | cut -d '"' -f 4)
  vivim 2 content get "$cid" -o "$work/copy" --key ann
  cmp "$work/file" "$work/copy"
  for _ in $(seq 30); do
    vivim 3 content pins --key ann | tee "$work/pins"
    ! grep -q '[2-4] of 2' "$work/pins" || return 0
    sleep 1
  done
  return 1
}

# Prometheus hears from every node, and all of them see four members.
watched() {
  for _ in $(seq 20); do
    docker compose exec -T prometheus promtool query instant http://127.0.0.1:9090 'sum(vivim_cluster_members{status="up"})' | tee "$work/members"
    ! grep -q '=> 16 @' "$work/members" || break
    sleep 1
  done
  grep -q '=> 16 @' "$work/members"
  # It has read the alerts, and none of a healthy cluster's fires.
  docker compose exec -T prometheus promtool check config /etc/prometheus/prometheus.yml | tee "$work/rules"
  grep -q 'rules found' "$work/rules"
  docker compose exec -T prometheus promtool query instant http://127.0.0.1:9090 'ALERTS{alertstate="firing"}' | tee "$work/alerts"
  if grep -q alertname "$work/alerts"; then return 1; fi
}

serves_web_app() {
  local code=M0DK-5683-GY9D-A5GS-9HGG-AF0Z script cid
  script=$(curl -fsS --noproxy '*' http://127.0.0.1:8080/ | grep -o -m 1 '/assets/[^"]*\.js')
  curl -fsS --noproxy '*' -o /dev/null "http://127.0.0.1:8080$script"
  vivim 2 key new painter
  vivim 2 id register --key painter
  cid=$(vivim 2 content put LICENSE --key painter --json | cut -d '"' -f 4)
  curl -fsS --noproxy '*' "http://127.0.0.1:8080/v1/media/$cid" | cmp - LICENSE
  docker compose exec -T node1 vivim operator admit $code
  docker compose exec -T node2 vivim operator revoke $code
}

# Follows docs/operations/backup.md. The restore goes into new volumes, which vanish with their container.
backs_up() {
  local backup
  docker compose exec -T node1 vivim backup create --on node1
  backup=$(docker compose exec -T node1 sh -c 'ls -d /backups/*-node1-*Z | tail -n 1')
  docker compose exec -T node1 cat /code/backup-code |
    docker run --rm -i --read-only --tmpfs /tmp -v /data -v /network -v "${COMPOSE_PROJECT_NAME}_backups:/backups:ro" \
      --entrypoint vivim vivim backup restore "$backup" --to /data --network /network --code -
}

# Follows docs/operations/cluster.md#the-database-is-lost. The painter's pin comes back from the backup.
loses_database() {
  local node
  docker compose kill postgres
  docker compose down --timeout 5
  docker volume rm "${COMPOSE_PROJECT_NAME}_postgres"
  docker compose up --detach --wait postgres
  for node in node1 node2 node3 node4; do
    docker compose run --rm --no-deps -T $node init --recover-validator --accept-risk --config /etc/vivim/cluster.conf
  done
  up
  vivim 3 content pins --key painter --json | grep '"cid"'
  vivim 2 post "Back again" --key painter
}

confined() {
  [ "$(docker compose exec -T node1 id -u)" = 1654 ]
  for place in /app /network; do
    if docker compose exec -T node1 touch $place/file; then return 1; fi
  done
  # Certificates' keys, the authority's too, are for the nodes' user only.
  [ "$(docker compose exec -T node1 sh -c 'stat -c %a /network/tls/*.key' | sort -u)" = 600 ]
  # Every published port, of whichever service, is on loopback.
  docker compose ps --quiet | xargs docker inspect --format '{{range .NetworkSettings.Ports}}{{range .}}{{.HostIp}}{{"\n"}}{{end}}{{end}}' | sort -u | xargs > "$work/hosts"
  [ "$(cat "$work/hosts")" = 127.0.0.1 ]
}

# Its tasks that are done, as another node tells.
done_tasks() { docker compose exec -T node1 vivim workers tasks gc-node2 --json | tee "$work/tasks" | { grep -o '"phase":"done"' || true; } | wc -l; }

# A worker of another node fails on purpose and comes back, any node tells of it, and what it has to do goes on, each task once.
worker_crashes() {
  local before
  before=$(done_tasks)
  docker compose exec -T node1 vivim workers crash gc-node2
  # On a busy machine the command line needs longer to start.
  for seconds in 5 5 10 20 40 80; do
    docker compose exec -T node1 timeout $seconds vivim supervision watch --node-name node2 --path /system/sharding/workers/gc-node2 --last 6 | tee "$work/seen" || true
    ! grep -q 'restarting -> running' "$work/seen" || break
  done
  for sight in 'CrashedOnPurposeException: crashed on purpose by did:key:' 'gc-node2 failed -> restarting -> running'; do grep -qF -- "$sight" "$work/seen"; done
  for _ in $(seq 30); do
    [ "$(done_tasks)" -le "$before" ] || break
    sleep 1
  done
  [ "$(done_tasks)" -gt "$before" ]
  [ -z "$(grep -o '"id":"[^"]*"' "$work/tasks" | sort | uniq -d)" ]
  docker compose exec -T node1 vivim workers show gc-node2 | tee "$work/worker"
  grep -q '0 failed, 0 in doubt' "$work/worker"
}

can_cut() {
  if [ "$(id -u)" -eq 0 ] && command -v iptables > /dev/null && command -v nsenter > /dev/null; then return; fi
  echo "SKIPPED: cutting a node off needs root, iptables and nsenter"
  return 1
}

restarts_of() { docker inspect --format '{{.RestartCount}}' "$(docker compose ps -q "$1")"; }

# A node that is cut off ends when the others go on without it; the engine starts it, with a network that works again.
node_comes_back() {
  local before
  before=$(restarts_of node3)
  Vivim.Tests/scripts/tools/container-fault.sh cut "$(docker compose ps -q node3)"
  for _ in $(seq 90); do [ "$(restarts_of node3)" -eq "$before" ] || break; sleep 1; done
  [ "$(restarts_of node3)" -gt "$before" ]
  up
  all_healthy
}

# load_through SEED COMMAND...: a graph that is loaded while something is broken and mended is all there in the end.
load_through() {
  local loading
  vivim 1 load graph --generate people=100,edges=2000,seed="$1" --json > "$work/load" &
  loading=$!
  sleep 2
  "${@:2}"
  wait $loading
  cat "$work/load"
  grep -q '"rejected":0,"lost":0,' "$work/load"
}

kill_node() {
  docker compose kill node3
  sleep 20
  up
}

split_in_two() {
  local one other
  for one in 1 2; do
    for other in 3 4; do
      Vivim.Tests/scripts/tools/container-fault.sh drop "$(docker compose ps -q node$one)" "$(docker compose ps -q node$other)"
      Vivim.Tests/scripts/tools/container-fault.sh drop "$(docker compose ps -q node$other)" "$(docker compose ps -q node$one)"
    done
  done
  sleep 25
  for one in 1 2 3 4; do Vivim.Tests/scripts/tools/container-fault.sh clear "$(docker compose ps -q node$one)"; done
  up
}

take_database_away() {
  docker compose restart postgres
  sleep 5
  docker compose kill postgres
  sleep 30
  up
}

# The engine restarts a node that has left, as it restarts one that was downed.
leaving_restarts() {
  local before
  before=$(restarts_of node4)
  docker compose exec -T node1 vivim cluster leave node4
  for _ in $(seq 90); do [ "$(restarts_of node4)" -eq "$before" ] || break; sleep 1; done
  [ "$(restarts_of node4)" -gt "$before" ]
  up
}

# Follows docs/operations/cluster.md. The next `up` without the override adds the node again.
scale_in() {
  docker compose rm --stop --force node4
  echo 'services: { node4: { profiles: [removed] } }' > "$work/removed.yml"
  COMPOSE_FILE=$COMPOSE_FILE:$work/removed.yml up
  docker compose exec -T node1 vivim nodes forget node4
  docker compose exec -T node1 vivim nodes list | tee "$work/nodes"
  if grep node4 "$work/nodes"; then return 1; fi
  [ "$(grep -c did:key: "$work/nodes")" -eq 4 ]
  vivim 1 key new bob
  vivim 1 id register --key bob
}

stops_in_order() {
  docker compose stop
  [ "$(docker compose ps --all --format '{{.ExitCode}}' | sort -u)" = 0 ]
}

nothing_left() {
  docker compose down --volumes
  local label=label=com.docker.compose.project=$COMPOSE_PROJECT_NAME
  [ -z "$(docker ps -aq --filter $label)$(docker volume ls -q --filter $label)$(docker network ls -q --filter $label)" ]
}

finish() {
  check "README.md's commands for a cluster" Vivim.Tests/scripts/newcomer.py docker
  check "down leaves nothing" nothing_left
  exit
}

prepare
# Programs that are precompiled for another system would not run in the image.
if [ -n "$short" ] && [ "$(uname)" = Linux ]; then
  check "the programs are published" reuse_build
  COMPOSE_FILE+=:$work/built.yml
fi
check "the image builds" docker compose build
[ -z "$build_only" ] || exit 0
check "up" up
check "all are healthy" all_healthy
check "a graph loads, nothing is lost" load
check "the chain verifies" verify 4
check "the image has the web app, and the nodes share its files and admissions" serves_web_app
check "the nodes are confined" confined
[ -z "$short" ] || finish
check "a file travels between nodes" file_travels
check "a post travels between nodes, with its proofs" vivim 1 demo social --reader-node http://127.0.0.1:8082
check "a backup and its code fill new volumes" backs_up
check "Prometheus sees every node" watched
check "a worker crashed on purpose comes back" worker_crashes
if can_cut; then check "a node that was cut off comes back" node_comes_back; fi
if [ -n "$with_faults" ]; then
  check "a node killed under load" load_through 2 kill_node
  if can_cut; then check "two nodes split from two under load" load_through 3 split_in_two; fi
  check "PostgreSQL restarted, then away for 30 s under load" load_through 4 take_database_away
  check "a node that leaves is restarted" leaving_restarts
fi
check "the cluster goes on without its database" loses_database
check "a node is removed, and stays away" scale_in
check "stop: every node ends in order" stops_in_order
check "up again" up
check "the chain verifies again" verify 3
finish
