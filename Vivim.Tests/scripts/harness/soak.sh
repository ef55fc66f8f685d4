# shellcheck shell=bash
# The soak tier: long runs, in parts of under 30 minutes. The part NAME is the function soak_NAME.
# shellcheck disable=SC2154 # install.sh sets latest_release.

soak_parts=(
  actors nodes scenarios crashes clusters peers floods tor engines webrtc work properties simulator mutants operations readme
  outages guides hosts releases compose extension overrides failover public operators packages kubernetes sdk ageing leaks
  histories-{1..5} web-{1..2} faults-{1..3} alerts-{1..4}
)

# run_soak PART...: the part "faults-2" is the call `soak_faults 2`.
run_soak() {
  local part
  build || finish
  for part; do
    echo "== soak $part"
    "soak_${part%-*}" "${part#*-}"
  done
}

# run_soak_tests PART: runs the tests marked [SoakTest(SoakPart.PART)], except those that the system tier runs.
run_soak_tests() { run_xunit "$1 soak tests" 29 "Soak=$1&Tier!=system${2:+&$2}"; }

soak_actors() { run_soak_tests Actors; }

soak_nodes() {
  install_debian iproute2 iptables
  install_node
  run_soak_tests Nodes
}

soak_scenarios() {
  local part
  for part in node ai mcp clients cluster discovery; do install_for $part; done
  run_soak_tests Scenarios
}

soak_web() {
  install_debian postgresql zbar-tools
  install_web || return
  install_for mcp
  suite "the web app's other tests in Chromium, part $1" 29 run_playwright --shard "$1/$(count_parts web)" \
    --grep @soak --grep-invert "(calls|engines|public|release|sdk)\.spec"
}

soak_engines() {
  install_debian firefox-esr webkit2gtk-driver xvfb xauth
  install_conda geckodriver=0.37.1
  install_web || return
  suite "the web app in Firefox and WebKit" 15 run_playwright engines.spec
}

soak_sdk() {
  install_debian postgresql
  install_web || return
  suite "the client library's message tests on SQLite" 5 run_sdk_npm run test:sqlite
  suite "both libraries over crashes and clusters" 20 run_playwright sdk.spec --grep @soak
}

soak_webrtc() {
  install_debian coturn python3-aiortc iproute2 iptables curl
  install_web || return
  run_soak_tests WebRtc
  suite "the other calls in Chromium" 25 run_playwright calls.spec --grep @soak
}

soak_crashes() {
  install_debian gcc libc6-dev strace python3
  step "the durability tools" 5 check_durability_tools
  run_soak_tests Crashes
}

soak_clusters() {
  install_debian postgresql prometheus bubblewrap curl iproute2 iptables socat
  run_soak_tests Clusters
}

soak_peers() {
  install_debian postgresql bubblewrap curl iproute2 iptables socat
  run_soak_tests Peers
}

soak_outages() {
  install_debian postgresql bubblewrap curl
  run_soak_tests Outages
}

soak_floods() { run_soak_tests Floods; }

soak_ageing() { step "25 minutes of a community" 29 run_ageing 25 artifacts/tests/ageing.csv; }

soak_leaks() { step "the ageing run finds planted leaks" 15 find_planted_leaks; }

run_ageing() { dotnet "$(built Vivim.Benchmarks)" ageing "$@"; }

find_planted_leaks() {
  local report=artifacts/tests/leaks.txt figure
  run_ageing 10 artifacts/tests/leaks.csv leaks | tee "$report"
  [ "${PIPESTATUS[0]}" = 1 ] || { echo "the run should end with 1"; return 1; }
  for figure in "live heap" handles chain/blocks; do
    grep -q "^$figure .* LEAK$" "$report" || { echo "the leak of $figure was not found"; return 1; }
  done
}

soak_tor() {
  install_debian tor iproute2 iptables
  run_soak_tests Tor
}

soak_properties() {
  local seed=${PROPERTY_SEED:-$RANDOM$RANDOM}
  echo "      PROPERTY_SEED=$seed"
  PROPERTY_SEED=$seed run_xunit "property tests with a new seed" 29 Kind=property
}

# soak_histories PART: a hundred seeds for each language. The first part also plants the faults.
soak_histories() {
  local seeds=$(($1 * 100 - 99))-$(($1 * 100)) filter=
  install_client_library || return
  [ "$1" = 1 ] || filter='FullyQualifiedName!~planted'
  HISTORY_SEEDS=$seeds run_soak_tests Histories "$filter"
}

soak_simulator() {
  step "2,000 seeds with faults" 10 simulate --seeds 2000
  step "2,000 seeds with three validators, who need a lost signer" 5 simulate --seeds 2000 --validators 3
  step "2,000 seeds with liars" 10 simulate --seeds 2000 --byzantine
  step "1,000 seeds with proposals and liars" 10 simulate --seeds 1000 --governance --byzantine
  step "1,000 seeds with stake and liars" 10 simulate --seeds 1000 --stake --byzantine
  step "2,000 seeds with stake, absent candidates and lost signers" 8 simulate --seeds 2000 --stake --validators 3
  step "200 seeds with stake and six validators" 10 simulate --seeds 200 --stake --validators 6
  step "200 seeds with validator changes" 9 simulate --seeds 200 --set-changes
}

soak_work() {
  install_debian postgresql
  step "1,000 seeds with miners and partitions" 10 simulate --seeds 1000 --work
  step "500 seeds with a rogue miner" 8 simulate --seeds 500 --work --byzantine
  run_soak_tests Work
}

soak_mutants() { step "the simulator catches each mutant" 29 simulate --mutants; }

soak_operations() {
  install_debian postgresql openssl curl jq
  step "the operator's sequences" 29 run_operations
}

soak_readme() {
  install_for readme
  step "the commands of the README and the tutorial" 20 Vivim.Tests/scripts/newcomer.py
}

soak_guides() {
  install_debian python3
  step "the commands of the guides" 15 Vivim.Tests/scripts/newcomer.py guides --reuse-build
}

soak_hosts() {
  install_debian iproute2
  install_node
  step "Codex and Gemini CLI" 15 Vivim.Tests/scripts/interop/hosts/run.sh "$(built Vivim.Gateway)" "$(built Vivim.Cli vivim)"
}

soak_releases() {
  install_for release
  install_web || return
  prepare "build and pack $latest_release" 20 Vivim.Tests/scripts/release.sh packages "$latest_release" || return
  run_soak_tests Releases
  suite "the samples of $latest_release on its libraries" 15 run_playwright release.spec --grep @soak
}

soak_compose() {
  install_docker
  step "docker compose with faults" 29 Vivim.Tests/scripts/compose.sh --faults
}

soak_extension() {
  install_docker
  step "an extension under compose" 29 Vivim.Tests/scripts/compose-extension.sh
}

soak_overrides() {
  install_docker
  install_debian tor ngtcp2-client iproute2 openssl bc
  install_conda caddy=2.11.2
  step "HTTP/3, TURN and Tor under compose" 29 Vivim.Tests/scripts/compose-overrides.sh
}

soak_failover() {
  install_docker
  install_debian openssl
  step "Patroni under compose" 29 Vivim.Tests/scripts/compose-failover.sh
}

soak_public() {
  install_docker
  install_debian pebble openssl
  install_conda caddy=2.11.2
  install_web || return
  step "the public front under compose" 29 run_web_tool Vivim.Tests/scripts/compose-public.sh
}

soak_operators() {
  install_docker
  step "two operators under compose" 29 Vivim.Tests/scripts/two-operators.sh
}

soak_packages() {
  install_debian curl git
  step "the tool and the archive" 15 Vivim.Tests/scripts/package.sh packages
  step "a fresh clone" 14 Vivim.Tests/scripts/package.sh clone
}

soak_kubernetes() {
  install_debian postgresql iproute2 bubblewrap openssl python3
  install_conda etcd=3.4.16 kubernetes-client=1.34.3:kubectl kubernetes-server=1.34.3:kube-{apiserver,controller-manager}
  step "the Kubernetes manifests" 25 Vivim.Tests/scripts/kubernetes/run.sh artifacts/bin/Vivim.{Gateway,Cli}/"$TEST_CONFIGURATION"
}

soak_faults() {
  install_debian postgresql iproute2 iptables patroni python3-etcd etcd-server
  step "the fault table, part $1" 29 run_table_part "$1" "$(count_parts faults)"
}

soak_alerts() {
  install_debian postgresql iproute2 iptables prometheus gcc libc6-dev openssl
  step "the outage table, part $1" 29 run_table_part "$1" "$(count_parts alerts)" alerts
}

count_parts() { printf '%s\n' "${soak_parts[@]}" | grep -c "^$1-"; }

# run_table_part PART PARTS [COMMAND]: deals the rows of a table of Vivim.Faults out to the parts, and runs one part's.
run_table_part() {
  local program=(dotnet "$(built Vivim.Faults)" "${@:3}") rows report
  read -ra rows < <("${program[@]}" --list | awk "(NR - 1) % $2 + 1 == $1 { print \$1 }" | xargs)
  [ ${#rows[@]} -gt 0 ] || return
  report=$("${program[@]}" "${rows[@]}") || { echo "$report"; return 1; }
  echo "$report"
  # The program succeeds although it has skipped rows.
  if grep -o 'SKIPPED: [^|]*' <<< "$report"; then return "$SKIPPED"; fi
}

run_operations() {
  PATH=$PATH$(printf ':%s' /usr/lib/postgresql/*/bin)
  require initdb openssl curl jq
  Vivim.Tests/scripts/operations.sh
}

check_durability_tools() {
  require gcc strace python3
  Vivim.Tests/scripts/tools/selftest.sh
}
