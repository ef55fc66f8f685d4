# shellcheck shell=bash
# The system tier: one short test per real component. The part NAME consists of the xunit tests that are marked
# [SystemTest(SystemPart.NAME)], and of the steps of the function system_NAME. It may lack either.
# shellcheck disable=SC2154 # install.sh sets latest_release, and steps.sh sets step_log.

# shellcheck disable=SC2034 # test.sh reads it.
system_parts=(
  lint node ai mcp messages chat cluster work transports discovery webrtc clients sdk web deploy readme release network
  compose
)

# run_system PART...: most tests wait for nodes much of their time, so the scripts run beside the xunit tests.
# The time limits only bound a failure. A shared host can make a run take twice as long.
run_system() {
  local part filter='' scripts=()
  for part; do
    if sed -n '/^internal enum SystemPart/,/}/p' Vivim.Tests/Tiers.cs | grep -qiw "$part" && [ "$part" != network ]; then
      filter+="|System=$part"
    fi
    if declare -F "system_$part" > /dev/null && [ "$part" != compose ]; then scripts+=("system_$part"); fi
  done

  if [ "$*" = lint ]; then start_lane true; else start_lane build; fi
  for part; do install_for "$part"; done
  join_lane || finish

  start_lane run_each ${scripts[@]+"${scripts[@]}"}
  [ -z "$filter" ] || run_xunit "system tests" 80 "${filter#|}"
  join_lane
  # Its four nodes would starve another cluster, and its engine changes the firewall and the machine's addresses.
  if [[ " $* " == *" compose "* ]]; then system_compose; fi
}

run_each() {
  local name
  for name; do "$name"; done
}

system_lint() {
  local check
  for check in shellcheck ruff mypy eslint cycles tsc; do step "$check" 10 Vivim.Tests/scripts/lint/run.sh $check; done
  step "the step runner" 2 Vivim.Tests/scripts/harness/selftest.sh
}

system_mcp() { suite "the official MCP clients sign in through Chromium" 20 run_playwright oauth.spec --grep-invert @soak; }

system_chat() { suite "the chat in Chromium" 15 run_playwright chat.spec --grep-invert @soak; }

system_webrtc() { suite "a call between two Chromiums behind NATs" 10 run_playwright calls.spec --grep-invert @soak; }

system_clients() {
  step "the OpenAPI file is current" 3 check_openapi_file
  step "the JSON examples" 10 check_json_examples
  step "the TypeScript sample compiles" 5 compile_typescript_sample
  step "the Python and TypeScript samples over kill -9" 10 Vivim.Tests/scripts/samples.py "$(built Vivim.Gateway)"
}

system_sdk() {
  step "the client library builds, and keeps its API" 5 run_sdk_npm run check
  suite "the client library's unit tests" 5 run_sdk_npm test
  suite "both libraries, installed from their packages" 15 run_playwright sdk.spec --grep-invert @soak
}

system_web() {
  step "the web app's built files are current" 10 run_web_npm run check
  suite "the web app's unit tests" 5 run_web_npm test
  suite "the web app in Chromium" 40 run_playwright --grep-invert "@soak|(chat|calls|oauth|sdk)\.spec"
}

system_deploy() {
  step "the packages, the installed tool and the C# bot" 25 Vivim.Tests/scripts/package.sh tool
  step "systemd unit and TLS proxy" 5 Vivim.Tests/scripts/deploy.sh "$(built Vivim.Gateway)" "$(built Vivim.Cli vivim)"
}

system_readme() { step "the commands of the README and the tutorial" 15 Vivim.Tests/scripts/newcomer.py --reuse-build; }

system_release() {
  step "the protos read the bytes of $latest_release" 2 Vivim.Tests/scripts/releases/protos.sh check "$latest_release"
}

# These xunit tests take turns with the browsers. Tiers.cs says why.
system_network() { run_xunit "network tests" 15 System=Network; }

system_compose() { step "docker compose" 25 Vivim.Tests/scripts/compose.sh --short; }

# run_web_npm ARGUMENT...
run_web_npm() { run_web_tool npm --prefix apps/Vivim.Web "$@"; }

# run_sdk_npm ARGUMENT...
run_sdk_npm() { run_web_tool npm --prefix libraries/typescript "$@"; }

# run_web_tool COMMAND...
run_web_tool() {
  require Vivim.Tests/scripts/interop/node_modules/.bin/node
  "$@"
}

# run_playwright OPTION...
run_playwright() {
  require chromium
  run_web_npm run e2e -- --output "$PWD/${step_log%.log}" "$@"
}

check_openapi_file() {
  require Vivim.Tests/scripts/interop/node_modules/.bin/node protoc
  node Vivim.Tests/scripts/interop/openapi.mjs
}

check_json_examples() {
  require Vivim.Tests/scripts/interop/node_modules/.bin/node protoc curl jq openssl xxd
  node Vivim.Tests/scripts/interop/json.mjs "$(built Vivim.Gateway)" "$(built Vivim.Cli vivim)"
}

compile_typescript_sample() {
  require Vivim.Tests/scripts/interop/node_modules/.bin/node protoc
  tools/build/npm-install.sh samples/typescript && cd samples/typescript || return
  npm run --silent generate && npm run --silent check
}
