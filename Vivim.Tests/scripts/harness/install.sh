# shellcheck shell=bash
# Installs what a part of the system or soak tier needs. Where it may not, it says so, and the affected tests skip.

tool_cache=${XDG_CACHE_HOME:-$HOME/.cache}/vivim-tests/tools
# shellcheck disable=SC2034 # The tiers read it.
latest_release=$(awk '$1 == "##" && $3 == "(commit" { print $2; exit }' CHANGELOG.md)
has_node=
has_web=
has_web_packages=
has_package_lists=

# install_for PART: installs what a part of the system tier needs.
install_for() {
  case $1 in
    lint)
      install_conda shellcheck=0.11.0 ruff=0.16.9 mypy=2.3.0
      # The TypeScript sample is checked against types that protoc generates.
      install_debian protobuf-compiler libprotobuf-dev
      install_node
      ;;
    node) install_debian gcc libc6-dev strace python3 dnsmasq-base ;;
    ai)
      install_debian bubblewrap
      install_node
      ;;
    mcp)
      install_web
      prepare "install MCP's clients, Inspector, server and conformance runner" 10 \
        run_web_tool tools/build/npm-install.sh Vivim.Tests/scripts/interop/mcp
      ;;
    messages) install_client_library ;;
    chat | sdk) install_web ;;
    web)
      install_debian python3-feedparser zbar-tools
      install_web
      ;;
    cluster) install_debian postgresql prometheus ;;
    transports)
      install_debian tor ngtcp2-client iproute2 iptables python3
      install_conda caddy=2.11.2
      install_node
      ;;
    network) install_for transports ;;
    discovery)
      install_debian iproute2 iptables
      install_node
      ;;
    webrtc)
      install_debian coturn python3-aiortc iproute2 iptables curl
      install_conda caddy=2.11.2
      install_web
      ;;
    clients)
      install_debian curl file jq openssl xxd protobuf-compiler{,-grpc} libprotobuf-dev python3-{base58,protobuf,grpcio,nacl}
      install_web_packages
      ;;
    deploy)
      install_conda docker-compose=5.5.1
      install_debian systemd nginx openssl curl python3
      ;;
    readme)
      install_debian python3 curl zsh
      install_conda grpcurl=1.9.3
      ;;
    release)
      install_debian postgresql libfaketime
      install_conda buf=1.66.0
      ;;
    compose) install_docker ;;
  esac
}

# install_debian PACKAGE...
install_debian() {
  local package missing=()
  for package; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2> /dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" -eq 0 ] && command -v apt-get > /dev/null; then
    prepare "install ${missing[*]}" 10 run_apt "${missing[@]}" && has_package_lists=yes
  else
    echo "      Some tests skip without these Debian packages or their equivalents: ${missing[*]}"
  fi
}

run_apt() {
  export DEBIAN_FRONTEND=noninteractive
  [ -n "$has_package_lists" ] || apt-get update -qq || return
  apt-get install -y -qq --no-install-recommends "$@" || return
  # Debian starts the package's service, which would take the port of the compose file's Prometheus.
  if [[ " $* " == *" prometheus "* ]]; then systemctl disable --now prometheus 2> /dev/null || true; fi
  # The tests run daemons of their own. This one would join the public Tor network.
  if [[ " $* " == *" tor "* ]]; then systemctl disable --now tor 2> /dev/null || true; fi
}

# install_conda PROGRAM=VERSION...: puts conda-forge's builds on the PATH. Without micromamba, the PATH's own are used.
# PACKAGE=VERSION:PROGRAM names a program that is not called like its package.
install_conda() {
  local package program prefix
  command -v micromamba > /dev/null || return 0
  for package; do
    program=${package#*:}
    program=${program%=*}
    package=${package%:*}
    prefix=$tool_cache/${package/=/-}
    if [ ! -x "$prefix/bin/$program" ]; then
      prepare "install $program" 10 \
        micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "$package"
    fi
    # Only the program is linked: its environment may hold a Python that would hide the system's.
    mkdir -p "$tool_cache/bin"
    ln -sf "$prefix/bin/$program" "$tool_cache/bin"
  done
  PATH=$tool_cache/bin:$PATH
}

# Installs the foreign clients, and puts the Node.js that runs them on the PATH.
install_node() {
  [ -z "$has_node" ] || return 0
  has_node=yes
  prepare "install the npm packages" 10 Vivim.Tests/scripts/interop/install.sh
  PATH=$PWD/Vivim.Tests/scripts/interop/node_modules/.bin:$PATH
}

# The tests start an engine of their own where none answers, if there is the material to make one.
install_docker() {
  install_debian curl
  if [ -d ../shared/tools/docker ] && ! timeout 30 docker info > /dev/null 2>&1; then
    install_debian docker.io mmdebstrap iptables iproute2
  fi
}

install_web() {
  [ -z "$has_web" ] || return 0
  has_web=yes
  install_debian chromium{,-headless-shell} fonts-inter fonts-noto-color-emoji
  install_web_packages
}

# For tests that run the TypeScript library's source.
install_client_library() {
  install_web_packages
  prepare "generate the client library's code" 5 run_sdk_npm run generate
}

install_web_packages() {
  [ -z "$has_web_packages" ] || return 0
  has_web_packages=yes
  install_node
  prepare "install the client library's packages" 10 run_web_tool tools/build/npm-install.sh libraries/typescript
  prepare "install the web app's packages" 10 run_web_tool tools/build/npm-install.sh apps/Vivim.Web
}
