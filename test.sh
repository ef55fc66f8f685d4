#!/usr/bin/env bash
# ./test.sh        runs every check. As root on Debian it installs missing programs. Elsewhere it names them.
# ./test.sh fast   runs the tests without [Slow]. They need no process and no server.
# ./test.sh NAME   runs a folder of Vivim.Tests (Chain, Chain/Pool), or else the tests whose name contains NAME (RetryPolicy).
# The last line is "N passed, N failed, N skipped". The exit code is 0 only if nothing failed.
set -u
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Hundreds of short processes spend most of their time compiling. These settings make that cheaper; 3e8 is 1,000 in hexadecimal.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=3e8 DOTNET_EnableWriteXorExecute=0
# The processors are always busy here, so a thread that spins only takes time from others.
export DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

passed=0 failed=0 skipped=0
outcomes=$(mktemp -d)
trap 'rm -rf "$outcomes"' EXIT

finish() {
  echo "$passed passed, $failed failed, $skipped skipped"
  [ "$failed" -eq 0 ]
  exit
}

# step NAME COMMAND...: one check that passes or fails as a whole, or says why it cannot be made and exits with 77.
step() {
  local name=$1
  shift
  echo "== $name (at $SECONDS s)"
  "$@"
  case $? in
    0) passed=$((passed + 1)) ;;
    77) skipped=$((skipped + 1)) ;;
    *) failed=$((failed + 1)); echo "FAILED: $name" ;;
  esac
}

install_programs() {
  local missing=() wanted=(gcc strace python3 zsh file curl jq openssl xxd prometheus)
  # For an engine of the tests' own, where none answers and there is the material to make one.
  if [ -d ../shared/tools/docker ] && ! docker info > /dev/null 2>&1; then wanted+=(docker.io mmdebstrap iptables); fi
  for program in "${wanted[@]}"; do command -v "${program/docker.io/dockerd}" > /dev/null || missing+=("$program"); done
  # A server of the tests' own is started from its files, wherever they are.
  compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || command -v initdb > /dev/null || missing+=(postgresql)
  command -v chromium > /dev/null || command -v chromium-browser > /dev/null || command -v google-chrome > /dev/null || missing+=(chromium)
  command -v bwrap > /dev/null || missing+=(bubblewrap)
  command -v systemd-analyze > /dev/null || missing+=(systemd)
  command -v nginx > /dev/null || [ -x /usr/sbin/nginx ] || missing+=(nginx)
  # libprotobuf-dev has the .proto files that belong to protoc itself.
  command -v protoc > /dev/null && [ -d /usr/include/google/protobuf ] || missing+=(protobuf-compiler libprotobuf-dev)
  # The Python sample runs with the system's interpreter and its libraries.
  command -v grpc_python_plugin > /dev/null || missing+=(protobuf-compiler-grpc)
  /usr/bin/python3 -c 'import base58, google.protobuf, grpc, nacl' 2> /dev/null || missing+=(python3-{base58,protobuf,grpcio,nacl})
  [ ${#missing[@]} -eq 0 ] && return
  if [ "$(id -u)" -eq 0 ] && command -v apt-get > /dev/null; then
    # libc6-dev: gcc alone lacks the C library's headers.
    apt-get update -qq && apt-get install -y -qq --no-install-recommends "${missing[@]}" libc6-dev > /dev/null || return
    # Debian starts the package's service, which would take the port of the compose file's Prometheus.
    if [[ " ${missing[*]} " == *" prometheus "* ]]; then systemctl disable --now prometheus 2> /dev/null || true; fi
  else
    echo "Not installed: ${missing[*]}. The tests that need them are skipped."
  fi
}

# record NAME COMMAND...: runs a check that may run beside others, and keeps what it prints and how it ends.
record() {
  "${@:2}" > "$outcomes/$1.log" 2>&1
  echo $? > "$outcomes/$1.status"
}

# outcome_of NAME: prints and ends as the recorded check did.
outcome_of() {
  wait
  cat "$outcomes/$1.log"
  return "$(cat "$outcomes/$1.status")"
}

durability_tools() {
  command -v gcc > /dev/null && command -v strace > /dev/null && command -v python3 > /dev/null || return 77
  tests/tools/selftest.sh
}

# with_node COMMAND...: runs a command with the Node.js that tests/interop/install.sh has chosen.
with_node() {
  [ -x tests/interop/node_modules/.bin/node ] && command -v protoc > /dev/null || return 77
  PATH=$PWD/tests/interop/node_modules/.bin:$PATH "$@"
}

typescript_sample() (
  cd samples/typescript && npm ci --no-audit --no-fund --loglevel error && npm run --silent generate && npm run --silent check
)

json_page() {
  for program in curl jq openssl xxd; do command -v $program > /dev/null || return 77; done
  with_node node tests/interop/json.mjs "$1" artifacts/bin/Vivim.Cli/release/vivim.dll
}

# tests/operations.sh runs the longer sequences of a cluster too.
lone_node() {
  command -v curl > /dev/null || return 77
  tests/operations/lone-node.sh
}

packages() {
  local name
  dotnet pack Vivim.sln -c Release --no-build --nologo -v quiet -nodeReuse:false -o "$outcomes/packages" || return
  [ "$(ls "$outcomes/packages" | wc -l)" -eq 2 ] || return
  # A zip file has the names of its entries in plain text.
  for name in Vivim.Client Vivim.Protocol; do grep -q "lib/.*/$name.xml" "$outcomes/packages/$name".*.nupkg || return; done
}

# filter_for NAME: prints the test filter for the script's argument.
filter_for() {
  local name=${1#Vivim.Tests/}
  name=${name%/}
  if [ "$name" = fast ]; then
    echo 'Speed!=Slow'
  elif [ -d "Vivim.Tests/$name" ]; then
    echo "FullyQualifiedName~Vivim.Tests.${name//\//.}."
  else
    echo "FullyQualifiedName~$name"
  fi
}

# run_tests [OPTION...]: passes the options to dotnet test.
run_tests() {
  local log
  log=$(mktemp)
  # A test that hangs would otherwise hold the run for ever, and nothing would name it. The longest test takes four minutes.
  dotnet test Vivim.Tests -c Release --no-build --nologo --logger trx --results-directory artifacts/tests \
    --blame-hang-timeout 10m --blame-hang-dump-type none "$@" 2>&1 | tee "$log"
  local status=${PIPESTATUS[0]}
  # "Passed!  - Failed: 0, Passed: 60, Skipped: 2, Total: 62, ..."
  read -r f p s < <(sed -nE 's/.*Failed: *([0-9]+), Passed: *([0-9]+), Skipped: *([0-9]+).*/\1 \2 \3/p' "$log" | tail -1)
  if grep -q '^No test matches' "$log"; then
    echo "FAILED: no folder of Vivim.Tests and no test has that name"
    failed=$((failed + 1))
  elif [ -z "${p:-}" ] || { [ "$status" -ne 0 ] && [ "${f:-0}" -eq 0 ]; }; then
    echo "FAILED: the test run broke off"
    failed=$((failed + 1))
  fi
  rm -f "$log"
  passed=$((passed + ${p:-0})) failed=$((failed + ${f:-0})) skipped=$((skipped + ${s:-0}))
}

if ! dotnet --version > /dev/null 2>&1; then
  echo "The .NET 10 SDK is missing."
  failed=1
  finish
fi
if [ $# -gt 1 ]; then
  echo "usage: ./test.sh [fast | FOLDER | NAME]"
  failed=1
  finish
elif [ $# -eq 1 ]; then
  if dotnet build Vivim.Tests -c Release --nologo -v quiet; then
    run_tests --filter "$(filter_for "$1")"
  else
    echo "FAILED: build without warnings"
    failed=1
  fi
  finish
fi
install_programs
step "packages for the interop tests" tests/interop/install.sh
step "TypeScript sample compiles" with_node typescript_sample
# The build fails on every style and analyzer rule that `dotnet format` would apply. SourceTests checks the order of imports.
step "build without warnings" dotnet build Vivim.sln -c Release --nologo -v quiet
[ "$failed" -eq 0 ] || finish
step "NuGet packages with their docstrings" packages
step "OpenAPI file" with_node node tests/interop/openapi.mjs
# These compile the program twice more. Beside the tests they would save no time, and would starve nodes until their timeouts expire.
record newcomer tests/newcomer.py &
record image tests/compose.sh --build-only &
record tools durability_tools
record format dotnet format whitespace . --folder --verify-no-changes --exclude artifacts
step "README.md in a fresh clone" outcome_of newcomer
step "docker image" outcome_of image
step "durability tools" outcome_of tools
step "format" outcome_of format
echo "== tests (at $SECONDS s)"
run_tests
gateway=artifacts/bin/Vivim.Gateway/release/Vivim.Gateway.dll
record samples tests/samples.py $gateway &
record json json_page $gateway &
record deploy tests/deploy.sh $gateway artifacts/bin/Vivim.Cli/release/vivim.dll &
record backup lone_node &
step "a lone node's backup, restore and keys" outcome_of backup
step "systemd unit and TLS proxy" outcome_of deploy
step "Python and TypeScript samples over kill -9" outcome_of samples
step "docs/json.md against a node and the OpenAPI file" outcome_of json
step "docker compose" tests/compose.sh
echo "== done (at $SECONDS s)"
finish
