# shellcheck shell=bash
# The system tier: one short test per real component. The part NAME is the function system_NAME.

# shellcheck disable=SC2034 # test.sh reads it.
system_parts=(lint node ai mcp messages chat cluster work transports discovery webrtc clients web deploy readme release compose)
gateway=artifacts/bin/Vivim.Gateway/release/Vivim.Gateway.dll
cli=artifacts/bin/Vivim.Cli/release/vivim.dll

# run_system_tests PART: runs the tests marked [SystemTest(SystemPart.PART)].
run_system_tests() { run_xunit "$1 tests" 15 "System=$1"; }

system_lint() {
  local check
  install_conda shellcheck=0.11.0 ruff=0.16.9 mypy=2.3.0
  # The TypeScript sample is checked against types that protoc generates.
  install_debian protobuf-compiler libprotobuf-dev
  install_node
  for check in shellcheck ruff mypy eslint tsc; do step "$check" 5 tests/lint/run.sh $check; done
  step "the step runner" 2 tests/harness/selftest.sh
}

system_node() {
  install_debian gcc libc6-dev strace python3 dnsmasq-base
  run_system_tests Node
}

system_ai() {
  install_debian bubblewrap
  install_node
  run_system_tests Ai
}

system_mcp() {
  install_node
  prepare "install MCP's clients, Inspector and conformance runner" 10 install_mcp_tools
  run_system_tests Mcp
}

system_messages() { run_system_tests Messages; }

system_chat() {
  run_system_tests Chat
  install_web || return
  step "the chat in Chromium" 15 run_playwright chat.spec --grep-invert @soak
}

system_cluster() {
  install_debian postgresql prometheus
  run_system_tests Cluster
}

system_work() { run_system_tests Work; }

system_transports() {
  install_debian tor ngtcp2-client iproute2 iptables python3
  install_conda caddy=2.11.2
  install_node
  run_system_tests Transports
}

system_discovery() {
  install_debian iproute2 iptables
  install_node
  run_system_tests Discovery
}

system_webrtc() {
  install_debian coturn python3-aiortc iproute2 iptables curl
  install_conda caddy=2.11.2
  install_web || return
  run_system_tests WebRtc
  step "a call between two Chromiums behind NATs" 10 run_playwright calls.spec --grep-invert @soak
}

system_clients() {
  install_debian curl file jq openssl xxd protobuf-compiler{,-grpc} libprotobuf-dev python3-{base58,protobuf,grpcio,nacl}
  install_node
  run_system_tests Clients
  step "the OpenAPI file is current" 3 check_openapi_file
  step "the JSON examples" 5 check_json_examples
  step "the TypeScript sample compiles" 5 compile_typescript_sample
  step "the Python and TypeScript samples over kill -9" 10 tests/samples.py $gateway
}

system_web() {
  run_system_tests Web
  install_web || return
  step "the web app's built files are current" 3 run_web_npm run check
  step "the web app's unit tests" 3 run_web_npm test
  step "the web app in Chromium" 15 run_playwright --grep-invert "@soak|(chat|calls)\.spec"
}

system_deploy() {
  install_conda docker-compose=5.5.1
  install_debian systemd nginx openssl curl python3
  step "the packages and the installed tool" 5 tests/package.sh tool
  step "systemd unit and TLS proxy" 5 tests/deploy.sh $gateway $cli
}

system_readme() { run_newcomer --reuse-build; }

# run_newcomer [OPTION]
run_newcomer() {
  install_debian python3 curl zsh
  install_conda grpcurl=1.9.3
  step "the commands of the README and the tutorial" 15 tests/newcomer.py "$@"
}

system_release() {
  local release=e290383
  install_conda buf=1.66.0
  prepare "build $release" 10 tests/release.sh build $release || return
  prepare "build 9fd30ea" 10 tests/release.sh build 9fd30ea || return
  step "the protos are compatible with $release" 2 tests/release.sh protos $release
  step "the libraries keep the API of $release" 5 tests/release.sh api $release
  run_system_tests Release
}

system_compose() {
  install_docker
  step "docker compose" 25 tests/compose.sh --short
}

install_mcp_tools() {
  require tests/interop/node_modules/.bin/node
  if ! node -e 'process.exit(parseInt(process.versions.node) >= 22 ? 0 : 1)'; then
    echo "SKIPPED: MCP's tools need Node.js 22"
    exit "$SKIPPED"
  fi
  npm ci --prefix tests/interop/mcp --ignore-scripts --no-audit --no-fund --loglevel error
}

install_web() {
  install_debian chromium fonts-inter fonts-noto-color-emoji
  install_node
  prepare "install the web app's packages" 10 run_web_npm ci --no-audit --no-fund --loglevel error
}

# run_web_npm ARGUMENT...
run_web_npm() {
  require tests/interop/node_modules/.bin/node
  if ! node -e 'process.exit(process.features.typescript ? 0 : 1)'; then
    echo "SKIPPED: the web app needs Node.js 22.18 or later"
    exit "$SKIPPED"
  fi
  npm --prefix Vivim.Web "$@"
}

# run_playwright OPTION...
run_playwright() {
  require chromium
  run_web_npm run e2e -- "$@"
}

check_openapi_file() {
  require tests/interop/node_modules/.bin/node protoc
  node tests/interop/openapi.mjs
}

check_json_examples() {
  require tests/interop/node_modules/.bin/node protoc curl jq openssl xxd
  node tests/interop/json.mjs $gateway $cli
}

compile_typescript_sample() {
  require tests/interop/node_modules/.bin/node protoc
  cd samples/typescript || return
  npm ci --no-audit --no-fund --loglevel error && npm run --silent generate && npm run --silent check
}
