#!/usr/bin/env bash
# usage: operations.sh [NAME…]     runs Vivim.Tests/scripts/operations/NAME.sh, or all of them
# Follows the procedures in docs/operations/ with real nodes and a real PostgreSQL.
# It needs PostgreSQL, openssl, curl and jq, and the ports 24400 to 24439. It exits with 1 if a sequence fails.
set -eu
cd "$(dirname "$0")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
PATH=$PATH:$(printf '%s:' /usr/lib/postgresql/*/bin)

[ $# -gt 0 ] || set -- lone-node starting nodes validators database lost-database
for name; do
  [ -x "Vivim.Tests/scripts/operations/$name.sh" ] || { echo "Vivim.Tests/scripts/operations has no script $name.sh" >&2; exit 2; }
done
for program in initdb openssl curl jq; do
  command -v $program > /dev/null || { echo "$program is missing (Debian: apt-get install postgresql openssl curl jq)" >&2; exit 2; }
done
for project in Vivim.Gateway apps/Vivim.Cli; do dotnet build $project -c Release --nologo -v quiet >&2; done

status=0
for name; do
  echo "== $name"
  "Vivim.Tests/scripts/operations/$name.sh" || status=1
done
exit $status
