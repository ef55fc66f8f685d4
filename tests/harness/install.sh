# shellcheck shell=bash
# Installs what a part of the system or soak tier needs. Where it may not, it says so, and the affected tests skip.

tool_cache=${XDG_CACHE_HOME:-$HOME/.cache}/vivim-tests/tools
has_node=

# install_debian PACKAGE...
install_debian() {
  local package missing=()
  for package; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2> /dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" -eq 0 ] && command -v apt-get > /dev/null; then
    prepare "install ${missing[*]}" 10 run_apt "${missing[@]}"
  else
    echo "      Some tests skip without these Debian packages or their equivalents: ${missing[*]}"
  fi
}

run_apt() {
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -qq && apt-get install -y -qq --no-install-recommends "$@" || return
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
  prepare "install the npm packages" 10 tests/interop/install.sh
  PATH=$PWD/tests/interop/node_modules/.bin:$PATH
}

# The tests start an engine of their own where none answers, if there is the material to make one.
install_docker() {
  install_debian curl
  if [ -d ../shared/tools/docker ] && ! timeout 30 docker info > /dev/null 2>&1; then
    install_debian docker.io mmdebstrap iptables iproute2
  fi
}
