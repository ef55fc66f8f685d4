#!/usr/bin/env bash
# Prints the pods' Secrets, for `kubectl apply --server-side -f -`. The key of the certificate authority stays out.
set -euo pipefail

if [ $# -lt 2 ] || [ $# -gt 3 ]; then
  echo "usage: secrets.sh NETWORK_FOLDER DATABASE_PASSWORD_FILE [DATABASE_AUTHORITY_FILE]" >&2
  exit 2
fi
network=$1

# print_secret NAME OPTION...
print_secret() { kubectl create secret generic "$@" --dry-run=client --output yaml && echo ---; }

database=("--from-file=password=$2")
[ $# -lt 3 ] || database+=("--from-file=authority.crt=$3")
certificates=()
for file in "$network"/tls/*.{crt,key}; do
  [ "${file##*/}" = authority.key ] || certificates+=("--from-file=$file")
done

# After an error nothing is printed, so that the pipe applies no partial set.
secrets=$(
  print_secret vivim-genesis "--from-file=$network/genesis" &&
    print_secret vivim-keys "--from-file=$network/keys" &&
    print_secret vivim-tls "${certificates[@]}" &&
    print_secret vivim-database "${database[@]}"
)
echo "$secrets"
