#!/usr/bin/env bash
# usage: cluster-start.sh GATEWAY.dll CLI.dll
# Runs the sequences of docs/operations/starting.md on two real nodes and a PostgreSQL of its own. It takes some minutes.
# Then it adds and removes a validator and replaces a lost operator key, as docs/operations.md describes.
# It needs PostgreSQL, openssl and curl, and the ports 24400 to 24422.
set -euo pipefail
gateway=$(realpath "$1") cli=$(realpath "$2")
PATH=$PATH:$(printf '%s:' /usr/lib/postgresql/*/bin)
work=$(mktemp -d)
cd "$work"
export XDG_CONFIG_HOME=$work VIVIM_DATABASE_PASSWORD=for-this-test PGPASSWORD=for-this-test
pids=() as_server=()
trap 'kill -9 $(jobs -p) 2> /dev/null || true; "${as_server[@]}" pg_ctl -D pg/data -s -m immediate stop; rm -rf "$work"' EXIT
trap 'echo "FAIL  line $LINENO"; tail -n 20 node?.log' ERR
set -E

pass() { echo "PASS  $1 (at $SECONDS s)"; }
node() { dotnet "$gateway" "${@:2}" --config "node$1.conf"; }
vivim() { dotnet "$cli" --node "http://127.0.0.1:2442$1" "${@:2}"; }

start() {
  local n
  for n; do
    dotnet "$gateway" --config "node$n.conf" >> "node$n.log" 2>&1 &
    pids[n]=$!
  done
  for n; do curl -sf --noproxy '*' --retry 180 --retry-delay 1 --retry-all-errors "http://127.0.0.1:2441$n/readyz" > /dev/null; done
}

# Fails unless each node exits with 0.
stop() {
  local n
  for n; do kill "${pids[n]}"; done
  for n; do wait "${pids[n]}"; done
}

# commits NODE MEMBERS: the cluster has that many members, and commits a transaction.
commits() {
  local person=person$RANDOM
  vivim "$1" cluster show --key network/keys/operator.key | grep "^Count: $2 " > /dev/null
  vivim "$1" key new $person > /dev/null
  vivim "$1" id register --key $person > /dev/null 2>&1
}

# set_power DID POWER APPROVER...: the first validator proposes a power, and the validators with these numbers approve it.
set_power() {
  local n proposal
  proposal=$(vivim 1 validators propose --validator "$1" --power "$2" --key network/keys/validator.key 2>&1 | grep -o 'approve did:.*')
  for n in "${@:3}"; do vivim 1 validators $proposal --key "network/keys/validator-$n.key" > /dev/null 2>&1; done
  # The change takes effect two heights later.
  for n in 1 2 3; do commits 1 2; done
}

chmod 755 .
mkdir pg
echo $PGPASSWORD > pg/password
if [ "$(id -u)" -eq 0 ]; then
  chown -R postgres pg
  as_server=(setpriv --reuid postgres --regid postgres --init-groups)
fi
"${as_server[@]}" initdb -D pg/data -U vivim --pwfile pg/password --auth scram-sha-256 --data-checksums --no-sync > /dev/null
"${as_server[@]}" pg_ctl -D pg/data -l pg/log -o "-p 24400 -k $work/pg" -s -w start
createdb -h 127.0.0.1 -p 24400 -U vivim vivim
for n in 1 2; do
  cat > node$n.conf << END
vivim {
  data = data$n, network = network, http.port = 2441$n, grpc.port = 2442$n, genesis.validators = 2
  cluster { name = node$n, port = 2440$n, seed-nodes = "127.0.0.1:24401, 127.0.0.1:24402", home-of = $n }
  database { provider = postgresql, port = 24400 }
}
END
done

node 1 init > /dev/null
rm -r network/tls
VIVIM_CLUSTER_INSECURE_BIND=true start 1 2
stop 1 2
node 1 init > /dev/null
node 1 config check | grep 'with TLS' > /dev/null
start 1 2
commits 2 2
pass "TLS is switched on"

certificate=network/tls/127.0.0.1.crt
openssl req -new -key network/tls/127.0.0.1.key -subj /CN=127.0.0.1 -CA network/tls/authority.crt -CAkey network/tls/authority.key \
  -days 30 -out $certificate
node 1 init | grep 'New certificates' > /dev/null
openssl x509 -in $certificate -checkend $((700 * 86400)) > /dev/null
for n in 2 1; do stop $n; start $n; done
commits 1 2
pass "a certificate is renewed, one node at a time"

stop 1 2
mv network/tls former-tls
node 1 init > /dev/null
if cmp -s {former-tls,network/tls}/authority.crt; then false; fi
start 1 2
commits 1 2
pass "the authority is changed"

stop 1 2
VIVIM_CLUSTER_SEED_NODES="127.0.0.1:24402, 127.0.0.1:24401" start 2
commits 2 1
start 1
commits 1 2
pass "the cluster forms without its first seed node, which joins later"

added=$(node 1 init --add-validator | grep -o 'did:key:[[:alnum:]]*' | head -n 1)
sed -i 's/home-of = 1 /home-of = "1, 3" /' node1.conf
for n in 1 2; do stop $n; start $n; done
set_power "$added" 1 2
vivim 1 validators list | grep "$added" > /dev/null
pass "a validator is added, and blocks that need its vote commit"

set_power "$added" 0 2 3
if vivim 1 validators list | grep "$added"; then false; fi
sed -i 's/home-of = "1, 3" /home-of = 1 /' node1.conf
stop 1 2
node 1 init --retire-validator "$added" > /dev/null
rm network/keys/validator-3.key
start 1 2
commits 1 2
pass "the validator is removed and retired, and its key is deleted"

rm network/keys/operator.key
node 1 init | grep 'The operator key is new' > /dev/null
for n in 1 2; do stop $n; start $n; done
commits 1 2
pass "a lost operator key is replaced"

vivim 1 cluster leave node2 --key network/keys/operator.key > /dev/null 2>&1
wait "${pids[2]}"
vivim 1 nodes list --key network/keys/operator.key | tee nodes
grep 'node2.*missing' nodes > /dev/null
vivim 1 nodes forget node2 --key network/keys/operator.key > /dev/null
stop 1
pass "a node leaves by its name, is listed as missing, and is forgotten"
echo "lines with fail: in the logs: $(cat node?.log | grep -c ' fail: ' || true)"
grep -h ' fail: ' node?.log | cut -c 1-200 || true
