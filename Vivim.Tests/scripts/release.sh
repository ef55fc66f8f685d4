#!/usr/bin/env bash
# Makes a release's programs from the git history, as artifacts/releases/VERSION. CHANGELOG.md names its commit.
#   release.sh commit VERSION     only prints that commit
#   release.sh build VERSION      its node and command line
#   release.sh packages VERSION   those, and its packed libraries and its samples
set -euo pipefail
cd "$(dirname "$0")/../.."

fail() {
  echo "release.sh: $1" >&2
  exit 2
}

[[ $# -eq 2 && $1 =~ ^(commit|build|packages)$ ]] || fail "usage: release.sh commit|build|packages VERSION"
version=$2
commit=$(awk -v version="$version" '$1 == "##" && $2 == version && $3 == "(commit" { print $4 }' CHANGELOG.md | tr -d ')')
[ -n "$commit" ] || fail "CHANGELOG.md has no release $version"
[ "$1" != commit ] || exec echo "$commit"
release=${XDG_CACHE_HOME:-$HOME/.cache}/vivim-tests/releases/$commit
mkdir -p "$(dirname "$release")"
work=$(mktemp -d "$release.XXXXXX")
trap 'rm -rf "$work"' EXIT

# find_source NAME: prints the path of that file in the release's checkout, whose layout may differ from this one.
find_source() { find "$work" -maxdepth 3 -name "$1" -not -path "$work/artifacts/*" -print -quit; }

# Builds the node and the command line in $work, once.
compile() {
  local project
  [ ! -d "$work/artifacts" ] || return 0
  if ! git cat-file -e "$commit^{commit}" 2> /dev/null; then
    echo "SKIPPED: the history lacks $commit; try: git fetch --unshallow"
    exit 77
  fi
  git archive "$commit" | tar -x -C "$work"
  # A release may name an older .NET. This checkout's SDK builds it, with its own runtime beside it.
  cp global.json "$work"
  for project in Vivim.Gateway Vivim.Cli; do
    # An advisory or a warning that is newer than the release must not fail its build.
    dotnet build "$(find_source "$project.csproj")" -c Release -v minimal -nodeReuse:false --use-current-runtime \
      --self-contained -p:RunAnalyzers=false -p:ReadyToRun=false -p:TreatWarningsAsErrors=false
  done
}

# Each folder appears only when it is complete.
if [ ! -d "$release" ]; then
  compile
  mkdir "$work/built"
  for project in Vivim.Gateway Vivim.Cli; do cp -R "$work/artifacts/bin/$project/release" "$work/built/$project"; done
  api_report=$(find_source client.api.md)
  [ -z "$api_report" ] || cp "$api_report" "$work/built"
  mv "$work/built" "$release"
fi
if [ "$1" = packages ] && [ ! -d "$release/packages" ]; then
  compile
  "$work/pack.sh" "$work/packages" --libraries
  compgen -G "$work/packages/*.tgz" > /dev/null || fail "the TypeScript library needs Node.js 26 or later"
  cp -R "$work/samples" "$release"
  mv "$work/packages" "$release"
fi
mkdir -p artifacts/releases
ln -sfn "$release" "artifacts/releases/$version"
