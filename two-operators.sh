#!/usr/bin/env bash
# Ann and Bob each run a cluster on this machine, and share one chain. docs/guides/network.md explains it.
#
#   ./two-operators.sh up              founds the network unless it exists, and starts both clusters
#   ./two-operators.sh ann|bob ARG...  runs docker compose for one operator, e.g. ./two-operators.sh bob kill
#   ./two-operators.sh down            deletes both clusters with all their data
set -euo pipefail
cd "$(dirname "$0")"

project=${COMPOSE_PROJECT_NAME:-vivim}
ceremony=$PWD/artifacts/$project-ceremony
export BETWEEN=$project-between

# Each operator is a compose project, so it has its own network, volumes and database.
compose() { docker compose --project-name "$project-$OPERATOR" --file docker-compose.yml --file docker-compose.operator.yml "$@"; }
ann() { OPERATOR=ann NODE1_PORT=8081 NODE2_PORT=8082 compose "$@"; }
bob() { OPERATOR=bob NODE1_PORT=8083 NODE2_PORT=8084 compose "$@"; }

# step OPERATOR COMMAND...: shows a command, and runs it with that operator's keys and the ceremony's folder.
step() {
  echo "$1\$ ${*:2}"
  "$1" --progress quiet run --rm --no-TTY --volume "$ceremony:/ceremony" --workdir / --entrypoint "$2" init "${@:3}" < /dev/null
}

# enter OPERATOR POWER
enter() {
  step "$1" dotnet /app/Vivim.Gateway.dll init --config /etc/vivim/cluster.conf --keys-only
  step "$1" vivim genesis add-validator "$1" --network /network --power "$2" \
    --address "node1=/dns4/node1.$1.test/tcp/4001" --address "node2=/dns4/node2.$1.test/tcp/4001"
}

found() {
  rm -rf "$ceremony"
  mkdir -p "$ceremony"
  # The containers write as another user. The folder holds no secret.
  chmod a+rwx "$ceremony"
  step ann vivim genesis init two-operators
  # A block needs more than two thirds of the power. Ann gets three quarters, so the chain goes on without Bob, but not without her.
  enter ann 3
  enter bob 1
  step ann vivim genesis build
  step ann vivim genesis sign --network /network
  step bob vivim genesis sign --network /network
  step ann vivim genesis check --install /network
  step bob vivim genesis check --install /network
}

is_founded() { bob --progress quiet run --rm --no-TTY --no-deps --entrypoint test init -e /network/genesis < /dev/null; }

up() {
  docker network inspect "$BETWEEN" > /dev/null 2>&1 || docker network create --internal "$BETWEEN" > /dev/null
  docker image inspect vivim > /dev/null 2>&1 || ann build
  is_founded || found
  # Ann's cluster starts while the script waits for Bob's.
  ann --progress quiet up --detach
  bob --progress quiet up --detach --wait
  ann --progress quiet up --detach --wait
  echo "Ann's nodes are at http://127.0.0.1:8081 and 8082, and Bob's at 8083 and 8084."
}

down() {
  ann --progress quiet down --volumes --timeout 0
  bob --progress quiet down --volumes --timeout 0
  ! docker network inspect "$BETWEEN" > /dev/null 2>&1 || docker network rm "$BETWEEN" > /dev/null
  rm -rf "$ceremony"
}

case ${1:-} in
  up | down | ann | bob) "$@" ;;
  *) sed -n '4,6s/^#//p' two-operators.sh >&2; exit 2 ;;
esac
