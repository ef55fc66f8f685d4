#!/usr/bin/env bash
# Compares this checkout with a release. Exits with 77 if a check cannot run here.
#   release.sh build COMMIT    builds the release once, and links it as artifacts/releases/COMMIT
#   release.sh protos COMMIT   checks that no proto of the API, the journals or the cluster breaks, and no JSON route
#   release.sh api COMMIT      checks that the libraries keep their whole public API
set -euo pipefail
cd "$(dirname "$0")/.."
usage="usage: release.sh build|protos|api COMMIT"
commit=${2:?$usage}
release=${XDG_CACHE_HOME:-$HOME/.cache}/vivim-tests/releases/$commit
mkdir -p "$(dirname "$release")"
work=$(mktemp -d "$release.XXXXXX")
trap 'rm -rf "$work"' EXIT

skip() {
  echo "SKIPPED: $1"
  exit 77
}

# copy_protos CHECKOUT FOLDER: merges the projects' proto roots, because they import from each other.
copy_protos() {
  local root
  mkdir -p "$2"
  for root in "$1"/Vivim.*/protos; do cp -R "$root/." "$2"; done
}

require_commit() {
  git cat-file -e "$commit^{commit}" 2> /dev/null || skip "the history lacks $commit; try: git fetch --unshallow"
}

build_release() {
  local project
  require_commit
  git archive "$commit" | tar -x -C "$work"
  copy_protos "$work" "$work/built/protos"
  for project in Vivim.Gateway Vivim.Cli; do
    # An advisory or a warning that is newer than the release must not fail its build.
    dotnet build "$work/$project" -c Release -v minimal -nodeReuse:false \
      -p:RunAnalyzers=false -p:ReadyToRun=false -p:TreatWarningsAsErrors=false
    mv "$work/artifacts/bin/$project/release" "$work/built/$project"
  done
  # The folder appears only when it is complete.
  mv "$work/built" "$release"
}

link_release() {
  mkdir -p artifacts/releases
  ln -sfn "$release" "artifacts/releases/$commit"
}

check_protos() {
  command -v buf > /dev/null || skip "buf is not installed"
  copy_protos . "$work/protos"
  buf breaking "$work/protos" --against "$release/protos"
  # buf does not look at the options that map the calls to JSON routes.
  list_routes "$release/protos" > "$work/released-routes"
  list_routes "$work/protos" > "$work/routes"
  comm -23 "$work/released-routes" "$work/routes" | awk '{ print "a route is gone: " $0 } END { exit NR > 0 }'
}

# list_routes FOLDER: prints lines such as: GetStatus get "/v1/status"
list_routes() {
  grep -rhoE '\brpc \w+|\b(get|put|post|patch|delete) ?[:=] "/[^"]*"' "$1/vivim" \
    | awk '$1 == "rpc" { call = $2; next } { sub(/ ?[:=] /, " "); print call, $0 }' | sort -u
}

check_api() {
  local library
  require_commit
  dotnet tool restore
  for library in Vivim.Client Vivim.Protocol Vivim.Devices; do
    # A library promises its API from the first release that packs it.
    git grep -q Package.props "$commit" -- "$library/$library.csproj" || continue
    # A caller may name an argument, so a parameter's name is part of the API.
    dotnet apicompat --enable-rule-cannot-change-parameter-name \
      --left "$release/Vivim.Cli/$library.dll" --right "artifacts/bin/$library/${TEST_CONFIGURATION:-release}/$library.dll"
  done
}

[ -d "$release" ] || build_release
case $1 in
  build) link_release ;;
  protos) check_protos ;;
  api) check_api ;;
  *) echo "$usage" >&2; exit 2 ;;
esac
