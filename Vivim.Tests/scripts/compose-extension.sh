#!/usr/bin/env bash
# The template's extension, built from the packages and mounted into docker-compose.yml (docs/guides/extensions.md).
# tools/engine.sh finds or starts the engine, and says what the output and the exit code mean.
set -euo pipefail
cd "$(dirname "$0")/../.."
. Vivim.Tests/scripts/tools/engine.sh

export COMPOSE_FILE=docker-compose.yml:docker-compose.extensions.yml EXTENSIONS=$work/built/extensions

logs() { docker compose logs --tail 40; }

down() { docker compose down --volumes --timeout 5; }

up() { docker compose up --detach --wait --wait-timeout 240; }

build() {
  ./pack.sh "$work/packages" --libraries
  Vivim.Tests/scripts/build-extension.sh "$work/packages" "$work/built"
}

# operate NODE ARG...
operate() { docker compose exec -T "$1" vivim "${@:2}"; }

has_tags() { [ "$(curl -fsS --noproxy '*' http://127.0.0.1:8080/extensions/trending/tags)" = "$1" ]; }

# find_host ASKED_NODE: prints the node on which the worker runs.
find_host() { operate "$1" workers list | awk '$1 == "trending-0" && /running/' | grep -o 'node[1-4]'; }

counts() {
  vivim 1 key new ann
  vivim 1 id register --key ann
  vivim 1 post "Good morning #coffee" --key ann --json | tee "$work/post"
  within 60 has_tags '["coffee"]'
}

find_proposal() { operate node1 agents list | grep -oP 'Decision \K[0-9]+(?= of trending-digest)'; }

shows_digest() { vivim 1 feed --public --key ann | grep 'People talk about: coffee'; }

posts_digest() {
  operate node1 agents start trending-digest
  within 60 find_proposal
  if shows_digest; then return 1; fi
  operate node1 agents approve "$(find_proposal)"
  within 60 shows_digest
}

shows_crash() {
  operate node1 workers crash trending-0
  within 120 has_seen_restart "$(within 60 find_host node1)"
  grep -F 'crashed on purpose' "$work/seen"
}

has_seen_restart() {
  docker compose exec -T node1 timeout 10 vivim supervision watch --node-name "$1" \
    --path /system/sharding/workers/trending-0 --last 6 > "$work/seen" || true
  grep 'restarting -> running' "$work/seen"
}

runs_elsewhere() { find_host "$1" | grep -v "$2"; }

outlasts_its_node() {
  local host other=2
  host=$(within 60 find_host node1)
  [ "$host" != node2 ] || other=3
  docker compose kill "$host"
  within 180 runs_elsewhere node$other "$host"
  vivim $other post "Good afternoon #tea" --key ann
  up
  within 60 has_tags '["coffee","tea"]'
}

# The first post is deleted before the backup, so only the table can bring its tag back.
# The rest follows docs/operations/cluster.md#the-database-is-lost.
is_restored() {
  local node
  vivim 1 delete "$(grep -o '[0-9a-f]\{64\}' "$work/post" | head -n 1)" --key ann
  operate node1 backup create --on node1
  docker compose kill postgres
  docker compose down --timeout 5
  docker volume rm "${COMPOSE_PROJECT_NAME}_postgres"
  docker compose up --detach --wait postgres
  for node in node1 node2 node3 node4; do
    docker compose run --rm --no-deps -T $node init --recover-validator --accept-risk --config /etc/vivim/cluster.conf
  done
  up
  vivim 2 post "Good evening #wine" --key ann
  within 60 has_tags '["coffee","tea","wine"]'
}

prepare
check "the extension is built from the packages, and passes its test" build
check "the programs are published" reuse_build
COMPOSE_FILE+=:$work/built.yml
check "the image builds" docker compose build
check "up" up
check "the worker counts a tag" counts
check "the agent posts its digest after an approval" posts_digest
check "supervision watch shows the worker's crash" shows_crash
check "the worker outlasts its node" outlasts_its_node
check "a restore brings the table back" is_restored
