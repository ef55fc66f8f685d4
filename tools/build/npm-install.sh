#!/usr/bin/env bash
# usage: npm-install.sh FOLDER [OPTION...]
# Runs `npm ci`, unless it has already installed the same lock file for the same Node.js.
set -euo pipefail
cd "$1"
stamp=node_modules/.installed
wanted="$(node --version) $(cat package.json package-lock.json | cksum)"
if [ -f $stamp ] && [ "$(cat $stamp)" = "$wanted" ]; then exit; fi
npm ci --prefer-offline --no-audit --no-fund --loglevel error "${@:2}"
echo "$wanted" > $stamp
