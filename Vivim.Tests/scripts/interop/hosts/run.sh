#!/usr/bin/env bash
# usage: run.sh GATEWAY_DLL CLI_DLL
# Runs hosts.mjs with only loopback, an empty environment and a new home, so that no host finds an account or calls its maker.
# Exits with 77 if the system allows no namespaces.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
isolate=(unshare --map-root-user --net --pid --mount-proc --kill-child)
if ! command -v node > /dev/null || ! "${isolate[@]}" ip link set lo up; then
  echo "SKIPPED: it needs Node.js, iproute2 and network namespaces"
  exit 77
fi
"$here/../../../../tools/build/npm-install.sh" "$here" --ignore-scripts

test=("$(node -p process.execPath)" "$here/hosts.mjs" "$(command -v dotnet)" "$(realpath "$1")" "$(realpath "$2")")
home=$(mktemp -d)
trap 'rm -rf "$home"' EXIT
cd "$home"
"${isolate[@]}" sh -c 'ip link set lo up && exec "$@"' sh env -i HOME="$home" PATH=/usr/bin:/bin "${test[@]}"
