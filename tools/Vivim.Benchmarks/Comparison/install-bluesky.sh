#!/usr/bin/env bash
# Installs Bluesky's servers into a folder, for the benchmark `compare`. Needs micromamba, g++, make and python3.
# They get Node.js 24, the release for which their makers build them.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "${1:?name a folder}/bsky"
folder=$(cd "$1" && pwd)

[ -x "$folder/node/bin/node" ] || micromamba create -y -q -p "$folder/node" -c conda-forge nodejs=24.16.0
export PATH=$folder/node/bin:$PATH
cp "$here/bluesky-server.mjs" "$folder/bsky"
cd "$folder/bsky"
# Later releases of their dependencies do not load together.
npm install --ignore-scripts --no-audit --no-fund --save-exact --before=2026-09-26 \
  @atproto/bsky@0.0.280 @atproto/dev-env@0.6.7 @atproto/pds@0.5.35 better-sqlite3@12.11.1

cd node_modules/better-sqlite3
[ -e build/Release/better_sqlite3.node ] ||
  node "$folder/node/lib/node_modules/npm/node_modules/node-gyp/bin/node-gyp.js" rebuild --release --nodedir="$folder/node" -j 2
