# Shared by the tests that need a real Docker engine. A test sources this file, defines `logs` and `down`, and calls `prepare`.
#
# Uses the engine that answers, if it has the base images or can get them. Otherwise, as root, starts one of its own with
# ../shared/tools/docker, and keeps its images in ${XDG_CACHE_HOME:-~/.cache}/vivim-tests, for the next time.
# Prints PASS and FAIL lines with the seconds each took. Exits with 77 when it had to be skipped, saying why.

cache=${XDG_CACHE_HOME:-$HOME/.cache}/vivim-tests
tools=$(realpath -m ../shared/tools/docker)
cli=artifacts/bin/Vivim.Cli/${TEST_CONFIGURATION:-release}/vivim.dll
# Never a cluster that somebody works with.
export COMPOSE_PROJECT_NAME=vivim-test
work=$(mktemp -d)
# The keys of the people the load makes.
export XDG_CONFIG_HOME=$work
own_engine=
failed=0

skip() {
  echo "SKIPPED: $*"
  exit 77
}

clean_up() {
  [ $failed -eq 0 ] || logs > "$cache/compose.log" 2>&1 || true
  down > /dev/null 2>&1 || true
  [ -z "$own_engine" ] || "$tools/dockerd-stop.sh" "$cache/engine"
  rm -rf "$work"
}

# check NAME COMMAND...: one line of the result. After a failure the rest would say nothing new.
check() {
  local start=$SECONDS status=0
  # Not as a condition: within one, bash would go on after errors.
  set +e
  (set -e; "${@:2}") > "$work/said" 2>&1
  status=$?
  set -e
  if [ $status -eq 0 ]; then
    grep '^SKIPPED' "$work/said" || echo "PASS  $1 ($((SECONDS - start)) s)"
  else
    echo "FAIL  $1 ($((SECONDS - start)) s)"
    tail -30 "$work/said"
    failed=1
    exit 1
  fi
}

# within SECONDS COMMAND...: repeats the command until it succeeds.
within() {
  local end=$((SECONDS + $1))
  until "${@:2}"; do
    [ $SECONDS -lt $end ] || { echo "not within $1 s: ${*:2}"; return 1; }
    sleep 0.5
  done
}

has_images() { docker image inspect postgres:17 prom/prometheus:v2.53.0 mcr.microsoft.com/dotnet/{aspnet,sdk}:11.0 > /dev/null 2>&1; }

# An engine that answers but can get no images is of no use.
engine_answers() {
  { docker info && docker compose version && { has_images || timeout 60 docker pull -q postgres:17; }; } > /dev/null 2>&1
}

find_engine() {
  engine_answers && return
  [ -d "$tools" ] || skip "no Docker engine with images answers, and $tools is not there"
  [ "$(id -u)" -eq 0 ] || skip "no Docker engine with images answers, and only root can start one"
  for program in dockerd mmdebstrap iptables; do
    command -v $program > /dev/null || skip "$program is missing (apt-get install docker.io mmdebstrap iptables)"
  done
  DOCKER_HOST=unix://$cache/engine/docker.sock docker version > /dev/null 2>&1 || own_engine=yes
  "$tools/dockerd-start.sh" "$cache/engine" > "$work/variables"
  "$tools/compose-v2.sh" "$cache/docker-config" >> "$work/variables"
  . "$work/variables"
  # The stand-in for the SDK copies this folder, which a new SDK lacks.
  mkdir -p /usr/share/dotnet/metadata
  check "base images" "$tools/base-images.sh" "$cache/images"
  # These two stand-ins hold the machine's own .NET, whichever version their tag names.
  for image in mcr.microsoft.com/dotnet/{aspnet,sdk}; do docker tag "$image:10.0" "$image:11.0"; done
}

# The tests' own engine has no registry.
make_debian_image() {
  local mirror
  if ! docker image inspect debian:trixie-slim; then
    mirror=$(awk '/^URIs:/ {print $2; exit}' /etc/apt/sources.list.d/debian.sources)
    mmdebstrap --quiet --variant=apt trixie "$work/debian.tar" "deb $mirror trixie main"
    docker import "$work/debian.tar" debian:trixie-slim
  fi
}

make_caddy_image() {
  make_debian_image
  docker image inspect caddy:2.11 && return
  install -D "$(command -v caddy)" "$work/caddy/caddy"
  docker build --tag caddy:2.11 --file - "$work/caddy" << END
FROM debian:trixie-slim
COPY caddy /usr/bin/
RUN apt-get update && apt-get install --yes libcap2-bin && setcap cap_net_bind_service=+ep /usr/bin/caddy
END
}

# add_stand_in FUNCTION
add_stand_in() {
  if [ "${DOCKER_HOST:-}" = "unix://$cache/engine/docker.sock" ]; then check "more base images" "$1"; fi
}

add_debian_image() { add_stand_in make_debian_image; }

add_caddy_image() { add_stand_in make_caddy_image; }

# Makes a context whose Dockerfile copies this checkout's programs, in place of the instructions that compile them.
reuse_build() {
  local configuration=${TEST_CONFIGURATION:-release}
  local options=(--no-build -c "${configuration^}" -p:UseAppHost=false -nodeReuse:false)
  dotnet publish Vivim.Gateway "${options[@]}" -o "$work/image/app"
  dotnet publish apps/Vivim.Cli "${options[@]}" -o "$work/image/app/cli"
  sed '/^COPY global.json /,/dotnet publish apps\/Vivim.Cli /c COPY app /app' Dockerfile > "$work/image/Dockerfile"
  echo "services: { init: { build: '$work/image' } }" > "$work/built.yml"
}

# vivim N ARG...: the command line, at the node on port 808N.
vivim() { dotnet "$cli" --node "http://127.0.0.1:808$1" "${@:2}"; }

prepare() {
  trap clean_up EXIT
  mkdir -p "$cache"
  find_engine
  [ -e "$cli" ] || check "the command line builds" dotnet build apps/Vivim.Cli -c Release --nologo -v quiet
  down > /dev/null 2>&1
}
