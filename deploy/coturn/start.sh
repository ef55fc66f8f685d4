#!/bin/sh
# Starts coturn in a container, with the secret VIVIM_ICE_SECRET and the public host or IPv4 address VIVIM_TURN_HOST.
set -eu

fail() {
  echo "$1" >&2
  exit 1
}

# coturn's file format would change other characters, and the nodes' credentials would then be refused.
case $VIVIM_ICE_SECRET in
  '' | *[!A-Za-z0-9+/=_-]*) fail "VIVIM_ICE_SECRET must be hexadecimal or base64, as from: openssl rand -hex 32" ;;
esac

find_address() { getent ahostsv4 "$1" | sed -n '1s/ .*//p'; }
public=$(find_address "$VIVIM_TURN_HOST")
[ -n "$public" ] || fail "VIVIM_TURN_HOST has no IPv4 address: $VIVIM_TURN_HOST"
own=$(find_address "$(uname -n)")
[ -n "$own" ] || fail "the container has no IPv4 address"

# The secret goes into a file, because every user of the host can read a command line.
# Given both addresses, coturn passes data between two of its relays itself, though its own address is a private one.
folder=$(mktemp -d)
cat "$(dirname "$0")/turnserver.conf" - > "$folder/turnserver.conf" << END
static-auth-secret=$VIVIM_ICE_SECRET
relay-ip=$own
external-ip=$public/$own
END
exec turnserver -c "$folder/turnserver.conf" --userdb="$folder/turndb" --pidfile="$folder/pid"
