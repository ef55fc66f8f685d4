#!/usr/bin/env bash
# Installs VIVIM outside the checkout, starts a node, posts, and loads the web app. Runs the C# bot on the packages.
#   package.sh tool       the .NET tool, packed from this checkout's Release build
#   package.sh packages   everything that ./pack.sh builds, and `vivim demo` of the tool and the archive
#   package.sh clone      the launcher in a clone of the last commit
set -Eeuo pipefail
root=$(readlink -f "$(dirname "$0")/../..")
for program in curl git; do
  command -v $program > /dev/null || { echo "SKIPPED: $program is not installed"; exit 77; }
done
work=$(mktemp -d)
node=
bot=
trap 'kill -KILL -- ${node:+"-$node"} ${bot:+"$bot"} 2> /dev/null || true; rm -rf "$work"' EXIT
trap 'echo "FAIL  line $LINENO: $BASH_COMMAND"; tail -n 20 ./*.log' ERR
cd "$work"
unset "${!VIVIM_@}"
export no_proxy=127.0.0.1

# start_node VIVIM: sets node, http and VIVIM_NODE.
start_node() {
  local deadline=$((SECONDS + 600))
  : > node.log
  # Job control gives a node its own process group, as a terminal does, and keeps it from ignoring SIGINT.
  set -m
  "$1" node --data "my data" --http-port 0 --grpc-port 0 < /dev/null > node.log 2>&1 &
  node=$!
  set +m
  until grep -q 'vivim events' node.log; do
    kill -0 "$node"
    [ $SECONDS -lt $deadline ]
    sleep 0.2
  done
  http=$(awk '$1 == "HTTP" { print $2 }' node.log)
  VIVIM_NODE=$(awk '$1 == "gRPC" { print $2 }' node.log)
  export VIVIM_NODE
}

# stop_node SIGNAL TARGET: the exit code is 0, and the port is closed by then.
stop_node() {
  local cannot_connect=7
  kill "-$1" -- "$2"
  wait "$node"
  expect $cannot_connect connect curl -sS "$http/healthz"
  node=
}

# expect EXIT_CODE TEXT COMMAND...
expect() {
  local status=0
  "${@:3}" > command.log 2>&1 || status=$?
  [ $status -eq "$1" ]
  grep -qF -- "$2" command.log
}

# check_program NAME VIVIM HINT: HINT is what the program must call itself.
check_program() {
  local name=$1 vivim=$2 hint=$3 script
  mkdir "$work/user-of-$name"
  cd "$work/user-of-$name"
  export XDG_CONFIG_HOME=$PWD/config

  start_node "$vivim"
  [ -d "my data/keys" ]
  grep -qxF "  $hint key new alice" node.log
  "$vivim" key new alice > command.log
  "$vivim" id register --key alice > command.log 2>&1
  expect 0 height "$vivim" post "Hello from the $name" --key alice
  script=$(curl -fsS "$http/" | grep -o -m 1 '/assets/[^"]*\.js')
  curl -fsS --compressed "$http$script" | cmp - "$root/apps/Vivim.Web/dist$script"
  echo "PASS  the $name starts a node, posts and serves the web app"

  stop_node TERM "$node"
  expect 1 "start one with: $hint node" "$vivim" status
  start_node "$vivim"
  expect 0 did:vivim "$vivim" id show alice
  stop_node INT "-$node"
  echo "PASS  SIGTERM and Ctrl+C stop the $name's node cleanly"

  expect 0 --grpc-port "$vivim" node --help
  expect 0 '@two  words' "$vivim" config show --given --data '@two  words'
  expect 2 http.port "$vivim" node --http-port many
  echo "PASS  the $name passes arguments and exit codes on"
}

check_tool() {
  dotnet tool install Vivim.Cli --tool-path "$work/the tool" --source "$work/packages"
  check_program tool "$work/the tool/vivim" vivim
}

check_archive() {
  mkdir "$work/the archive" "$work/bin"
  tar -xzf "$work"/packages/vivim-*.tar.gz -C "$work/the archive" --strip-components 1
  ln -s "$work/the archive/vivim" "$work/bin/vivim"
  # It must not need the installed .NET.
  ln -s "$(type -P false)" "$work/bin/dotnet"
  local -x PATH=$work/bin:$PATH DOTNET_ROOT=$work/bin
  check_program archive vivim vivim
  check_demo archive vivim
  expect 0 vivim.extensions.trending.size vivim config show --extensions "$work/the extension/extensions"
}

# check_demo NAME VIVIM
check_demo() {
  expect 0 PASS "$2" demo
  echo "PASS  the $1 runs the demo"
}

check_libraries() {
  local name
  # A zip file has the names of its entries in plain text.
  for name in Vivim.{Client,Protocol,Devices,Extensions,Testing}; do grep -q "lib/.*/$name.xml" "$work/packages/$name".*.nupkg; done
  echo "PASS  the libraries are packed with their docstrings"
}

# start_bot PROGRAM: sets bot. All its runs write to one log.
start_bot() {
  "$1" "my bot" >> bot.log 2>> bot-errors.log &
  bot=$!
}

kill_bot() {
  kill -KILL "$bot"
  wait "$bot" 2> /dev/null || true
  bot=
}

# await_bot PATTERN
await_bot() {
  local deadline=$((SECONDS + 120))
  until grep -qs "$1" bot.log; do
    kill -0 "$bot"
    [ $SECONDS -lt $deadline ]
    sleep 0.01
  done
}

# check_bot VIVIM
check_bot() {
  local vivim=$1 program did text pause deadline
  program=$("$root/Vivim.Tests/scripts/build-bot.sh" "$work/packages" "$work/the bot")
  grep -q '"Vivim.Devices/' "$program.deps.json"
  expect 1 0 grep -ciE 'npgsql|akka|Vivim\.(Ledger|Storage)' "$program.deps.json"
  echo "PASS  the bot builds on the package, without Npgsql or the ledger"

  mkdir "$work/user-of-bot"
  cd "$work/user-of-bot"
  export XDG_CONFIG_HOME=$PWD/config
  start_node "$vivim"
  start_bot "$program"
  "$vivim" key new alice > command.log
  "$vivim" id register --key alice > command.log 2>&1
  await_bot '^did:vivim'
  did=$(head -n 1 bot.log)
  kill_bot

  for text in one two three four; do "$vivim" message "$did" "$text" --key alice > command.log 2>&1; done
  # The bot prints a message and then answers it, so these pauses end it at several points of a reply.
  for pause in one:0 two:0.02 three:0.1; do
    start_bot "$program"
    await_bot ": ${pause%:*}$"
    sleep "${pause#*:}"
    kill_bot
  done
  start_bot "$program"
  "$vivim" message "$did" five --key alice > command.log 2>&1
  deadline=$((SECONDS + 120))
  until "$vivim" messages "$did" --key alice > messages.log 2>&1 && grep -q 'You said: five' messages.log; do
    kill -0 "$bot"
    [ $SECONDS -lt $deadline ]
  done
  [ "$(sed -n 's/.*You said: //p' messages.log | xargs)" = "one two three four five" ]
  kill_bot
  stop_node TERM "$node"
  echo "PASS  the bot answers each message once, over kill -9"
}

# check_extension VIVIM
check_extension() {
  cd "$work"
  "$root/Vivim.Tests/scripts/build-extension.sh" packages "the extension" > extension.log 2>&1
  expect 0 vivim.extensions.trending.size "$1" config show --extensions "the extension/extensions"
  echo "PASS  the template's test passes on the packages, and the tool loads its extension"
}

case ${1:-} in
  tool)
    "$root/pack.sh" packages --no-build
    check_libraries
    check_tool
    check_bot "$work/the tool/vivim"
    check_extension "$work/the tool/vivim"
    ;;
  packages)
    "$root/pack.sh" packages
    check_libraries
    check_tool
    check_bot "$work/the tool/vivim"
    check_demo tool "$work/the tool/vivim"
    check_extension "$work/the tool/vivim"
    check_archive
    ;;
  clone)
    git clone --quiet --depth 1 "file://$root" clone
    check_program clone "$work/clone/vivim" ./vivim
    ;;
  *)
    echo "usage: package.sh tool|packages|clone" >&2
    exit 2
    ;;
esac
