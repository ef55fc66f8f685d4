#!/usr/bin/env bash
# Installs the packages of package-lock.json, and links the Node.js that runs them as node_modules/.bin/node, with its npm.
# Takes Node.js 26 or later from the PATH. Otherwise takes conda-forge's Node.js 26 if micromamba is there.
# Exits with 77 if there is none, and the tests that need it are skipped.
set -euo pipefail
cd "$(dirname "$0")"

major() { node -p 'process.versions.node.split(".")[0]' 2> /dev/null || echo 0; }

own=${XDG_CACHE_HOME:-$HOME/.cache}/vivim-tests/tools/nodejs-26
if [ "$(major)" -lt 26 ]; then
  if [ ! -x "$own/bin/node" ] && command -v micromamba > /dev/null; then
    micromamba create --quiet --yes --prefix "$own" --override-channels --channel conda-forge nodejs=26 || true
  fi
  PATH=$own/bin:$PATH
fi
if [ "$(major)" -lt 26 ]; then
  echo "SKIPPED: install Node.js 26 or micromamba"
  exit 77
fi
# The PATH may lead to the links below, which `npm ci` deletes.
node=$(node -p process.execPath)
npm=$(readlink -f "$(command -v npm)")
../../../tools/build/npm-install.sh .
mkdir -p node_modules/.bin
ln -sf "$node" node_modules/.bin/node
ln -sf "$npm" node_modules/.bin/npm
