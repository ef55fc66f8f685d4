#!/usr/bin/env bash
# two-operators.sh as users run it, in a real Docker engine: found a network, use it from both sides, kill each cluster, down.
# `./test.sh soak operators` runs it.
# tools/engine.sh finds or starts the engine, and says what the output and the exit code mean.
set -euo pipefail
cd "$(dirname "$0")/../.."
. Vivim.Tests/scripts/tools/engine.sh

# For `vivim`, Ann's nodes are 1 and 2, and Bob's are 3 and 4.
ann() { ./two-operators.sh ann "$@"; }
bob() { ./two-operators.sh bob "$@"; }
up() { timeout 600 ./two-operators.sh up; }
down() { ./two-operators.sh down; }
logs() { ann logs --tail 100; bob logs --tail 100; }

# A line that the test prints below the check's result.
note() { echo "      $*" >> "$work/notes"; }

show() {
  : > "$work/notes"
  check "$@"
  cat "$work/notes"
}

# field NAME: the first value of that name in the JSON on the input.
field() { grep -o "\"$1\":[^,}]*" | sed -n '1{s/^[^:]*://; s/"//g; p}'; }

status() { vivim "$1" status --json | field "$2"; }

at_least() { [ "$(status "$1" "$2")" -ge "$3" ]; }

has_post() { vivim "$1" thread "$2" --key "$3" | grep -F "$4"; }

registrations() { vivim "$1" events | grep -c IDENTITY_REGISTERED; }

has_registrations() { [ "$(registrations "$1")" -eq "$2" ]; }

containers() { ann ps --quiet; bob ps --quiet; }

one_genesis() {
  up
  for node in 1 2 3 4; do status $node genesisHash; done | sort -u > "$work/hashes"
  [ "$(wc -l < "$work/hashes")" -eq 1 ]
  [ "$(ann exec -T node1 vivim cluster show | grep -c ' up ')" -eq 2 ]
  [ "$(bob exec -T node1 vivim cluster show | grep -c ' up ')" -eq 2 ]
}

nothing_restarts() {
  containers | xargs docker inspect --format '{{.Id}} {{.State.StartedAt}}' > "$work/before"
  up
  containers | xargs docker inspect --format '{{.Id}} {{.State.StartedAt}}' | cmp - "$work/before"
}

posts_travel() {
  local post
  vivim 1 key new alice
  vivim 1 id register --key alice
  vivim 3 key new ben
  vivim 3 id register --key ben
  post=$(vivim 1 post "Hello from Ann's" --key alice --json | field transactionId)
  within 30 has_post 4 "$post" ben "Hello from Ann's"
  vivim 3 post "Hello from Bob's" --reply-to "$post" --key ben
  within 30 has_post 2 "$post" alice "Hello from Bob's"
}

# picture_travels FROM UPLOADER TO READER. The reader needs a key, because a node asks other operators only for a caller with a token.
picture_travels() {
  local cid
  { printf '\x89PNG\r\n\x1a\n'; head -c 3000000 /dev/urandom; } > "$work/picture.png"
  cid=$(vivim "$1" content put "$work/picture.png" --key "$2" --json | field cid)
  vivim "$3" content get "$cid" -o "$work/$cid" --key "$4"
  cmp "$work/picture.png" "$work/$cid"
}

# addresses OPERATOR SERVICE...: on all of their networks.
addresses() {
  "$1" ps --quiet "${@:2}" | xargs docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}' | xargs -n 1
}

# answers OPERATOR NODE HOST:PORT...: prints the addresses that accept a connection from that node.
answers() {
  "$1" exec -T "$2" bash -c 'for to; do timeout 3 bash -c "< /dev/tcp/${to/://}" 2> /dev/null && echo "$to" & done; wait' - "${@:3}"
}

# cannot_reach OPERATOR OTHER
cannot_reach() {
  local closed open
  closed=$(addresses "$2" node1 node2 | sed 's/$/:4053/'; addresses "$2" postgres | sed 's/$/:5432/')
  [ "$(wc -l <<< "$closed")" -eq 5 ]
  for node in node1 node2; do
    # These must answer, or a broken probe would pass.
    open="node1.internal:4053 node2.internal:4053 postgres:5432 node1.$2.test:4001 node2.$2.test:4001"
    diff <(answers "$1" $node $open $closed | sort) <(xargs -n 1 <<< "$open" | sort)
  done
}

# connections OPERATOR NODE: the established ones, as LOCAL-PORT REMOTE-ADDRESS REMOTE-PORT. The image has no `ss`.
connections() {
  local near far state
  "$1" exec -T "$2" sh -c 'cat /proc/net/tcp*' | while read -r _ near far state _; do
    [ "$state" = 01 ] || continue
    far=${far: -13}
    printf '%d %d.%d.%d.%d %d\n' "0x${near#*:}" "0x${far:6:2}" "0x${far:4:2}" "0x${far:2:2}" "0x${far:0:2}" "0x${far:9}"
  done
}

# only_libp2p_crosses OPERATOR OTHER
only_libp2p_crosses() {
  addresses "$2" > "$work/foreign"
  for node in node1 node2; do connections "$1" $node; done | tee "$work/connections"
  grep -wFf "$work/foreign" "$work/connections" > "$work/crossing"
  if grep -vw 4001 "$work/crossing"; then return 1; fi
  note "$1: $(wc -l < "$work/crossing") connections to $2, all on 4001; $(grep -cw 4053 "$work/connections") sockets on 4053, none to $2"
  grep -qw 4053 "$work/connections"
}

apart() {
  only_libp2p_crosses ann bob
  only_libp2p_crosses bob ann
  cannot_reach ann bob
  cannot_reach bob ann
}

# Ann has three quarters of the power, so she makes the blocks that Bob misses.
bob_catches_up() {
  local loading left post ahead
  vivim 3 load graph --generate people=100,edges=2000,seed=1 --json > "$work/load" &
  loading=$!
  within 60 at_least 3 poolPending 1
  bob kill
  left=$(status 1 height)
  for number in 1 2 3 4 5; do post=$(vivim 1 post "Bob is away $number" --key alice --json | field transactionId); done
  ahead=$(status 1 height)
  [ "$ahead" -ge $((left + 5)) ]
  up
  for node in 3 4; do within 30 at_least $node height "$ahead"; done
  within 30 has_post 4 "$post" ben "Bob is away 5"
  wait $loading
  grep '"committed":2000,"rejected":0,"lost":0,' "$work/load"
  note "killed at height $left, started at $ahead; 2000 of 2000 follows committed"
}

# Without Ann nothing commits, and she hears nothing. The client is gone too, so only Bob's database has these registrations.
acknowledged_survives() {
  local before loading
  before=$(registrations 1)
  ann kill
  dotnet "$cli" --node http://127.0.0.1:8083 load graph --generate people=50,edges=200,seed=2 &
  loading=$!
  within 60 at_least 3 poolPending 50
  kill -KILL $loading
  bob kill
  ann up --detach --wait --wait-timeout 240
  vivim 1 post "Ann is back" --key alice
  has_registrations 1 "$before"
  up
  within 60 has_registrations 1 $((before + 50))
  note "50 registrations waited at Bob when he was killed; Ann had none of them before his return, and has all now"
}

chains_verify() {
  for node in 1 2 3 4; do vivim $node chain verify --json | grep '"matches":true'; done
}

nothing_left() {
  down
  if { docker ps --all; docker volume ls; docker network ls; } | grep -E "$COMPOSE_PROJECT_NAME-(ann|bob|between)"; then return 1; fi
}

prepare
show "the image builds" ann build
show "the ceremony founds one chain of two clusters" one_genesis
show "a second up restarts nothing" nothing_restarts
show "a post at either operator is read at the other" posts_travel
show "a picture uploaded at Ann is read at Bob by its CID" picture_travels 1 alice 4 ben
show "only libp2p crosses; remoting and PostgreSQL are out of reach" apart
show "Bob, killed under load, catches up" bob_catches_up
show "what Bob acknowledged survives a kill of both clusters" acknowledged_survives
show "a picture uploaded at Bob is read at Ann by its CID" picture_travels 3 ben 2 alice
show "every node's chain verifies" chains_verify
show "down leaves nothing" nothing_left
