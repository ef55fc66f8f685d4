#!/usr/bin/env bash
# Makes the packages that docs/operations/install.md describes.
set -euo pipefail

print_usage() {
  cat << END
usage: ./pack.sh FOLDER              the .NET tool, the libraries, and an archive for this kind of machine
       ./pack.sh FOLDER RUNTIME      the same, with the archive for RUNTIME, such as linux-arm64
       ./pack.sh FOLDER --no-build   only the tool and the libraries, from the checkout's last Release build
       ./pack.sh FOLDER --libraries  only the libraries, from that build
END
}

read_property() { dotnet msbuild apps/Vivim.Cli "-getProperty:$1"; }

pack_tool() {
  echo "packing the tool" >&2
  # The package takes everything in its PublishDir.
  dotnet publish Vivim.Gateway "${options[@]}" "${portable[@]}" -o "$work/tool/node"
  dotnet pack apps/Vivim.Cli "${options[@]}" "${portable[@]}" -p:VivimTool=true -p:PublishDir="$work/tool/" -o "$work/packages"
}

# Each library becomes a package, and so do the node's projects, which Vivim.Testing runs. One solution packs them at once.
pack_libraries() {
  echo "packing the libraries" >&2
  {
    echo '<Solution>'
    printf '<Project Path="%s" />\n' "$PWD"/Vivim.{Protocol,Actors,Transport,Chain,Social,Agents,Gateway}/*.csproj \
      "$PWD"/libraries/*/*.csproj | sed 's/&/\&amp;/g'
    echo '</Solution>'
  } > "$work/libraries.slnx"
  dotnet pack "$work/libraries.slnx" "${options[@]}" "${portable[@]}" -o "$work/packages"
}

pack_npm_library() {
  if ! node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2> /dev/null; then
    echo "pack.sh: @vivim/client is left out, because it needs Node.js 26 or later" >&2
    return
  fi
  echo "packing @vivim/client" >&2
  tools/build/npm-install.sh libraries/typescript >&2
  npm run --prefix libraries/typescript --silent build >&2
  npm pack ./libraries/typescript/build/package --pack-destination "$work/packages" --silent > /dev/null
}

# pack_archive [RUNTIME]
pack_archive() {
  local own runtime name project precompile=false
  own=$(read_property NETCoreSdkPortableRuntimeIdentifier)
  runtime=${1:-$own}
  name=vivim-$(read_property Version)-$runtime
  # ReadyToRun.targets compiles only for the machine that it runs on.
  if [ "$runtime" = "$own" ]; then precompile=${ReadyToRun:-true}; fi
  echo "packing the archive for $runtime" >&2
  mkdir "$work/$name"
  # The programs share one runtime. The gateway comes last: ASP.NET Core has newer versions of some of the CLI's libraries.
  for project in apps/Vivim.Cli Vivim.Gateway; do
    # Unlike an option, a variable lets ReadyToRun.targets decline.
    ReadyToRun=$precompile dotnet publish $project "${options[@]}" -r "$runtime" --self-contained -o "$work/$project"
    cp -R "$work/$project/." "$work/$name"
  done
  cp LICENSE "$work/$name"
  # Once root has unpacked it, every account can run it, and only root can change it.
  chmod -R u=rwX,go=rX "$work/$name"
  tar -czf "$work/packages/$name.tar.gz" --owner=0 --group=0 -C "$work" "$name"
}

case ${1:-} in -h | --help) print_usage; exit ;; esac
if [[ $# -gt 2 || ${1:--} == -* || ! ${2:-} =~ ^(--no-build|--libraries|[a-z][a-z0-9-]*)?$ ]]; then
  print_usage >&2
  exit 2
fi
if ! command -v dotnet > /dev/null; then
  echo "pack.sh: the .NET 11 SDK is missing: see https://dotnet.microsoft.com/download" >&2
  exit 1
fi
mkdir -p "$1"
folder=$(readlink -f "$1")
cd "$(dirname "$(readlink -f "$0")")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

options=(-c Release -v quiet -nologo -nodeReuse:false)
# A tool or a library runs on any machine, so it is not precompiled.
portable=(-p:ReadyToRun=false -p:UseAppHost=false)
if [[ ${2:-} == --* ]]; then
  options+=(--no-build)
else
  # Its own output folder, so that it and ./test.sh do not undo each other's build.
  options+=(--artifacts-path "$PWD/artifacts/pack" -p:RunAnalyzers=false -p:EnableSourceLink=true)
fi
[ "${2:-}" = --libraries ] || pack_tool
pack_libraries
pack_npm_library
[[ ${2:-} == --* ]] || pack_archive "${2:-}"
for package in "$work"/packages/*; do
  mv "$package" "$folder"
  echo "$folder/${package##*/}"
done
