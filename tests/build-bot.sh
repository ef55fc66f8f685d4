#!/usr/bin/env bash
# Builds samples/bot.cs against the packages of ./pack.sh, as a user would, and prints the path of the program.
#   build-bot.sh PACKAGES FOLDER   FOLDER must be empty or missing, and outside the checkout
set -euo pipefail
root=$(readlink -f "$(dirname "$0")/..")

fail() {
  echo "build-bot.sh: $1" >&2
  exit 2
}

[ $# -eq 2 ] || fail "usage: build-bot.sh PACKAGES FOLDER"
packages=$(readlink -f "$1")
found=("$packages"/Vivim.Devices.*.nupkg)
if [ ${#found[@]} -ne 1 ] || [ ! -f "${found[0]}" ]; then fail "$packages must hold one Vivim.Devices package"; fi
version=${found[0]##*/Vivim.Devices.}
version=${version%.nupkg}
folder=$(readlink -m "$2")
[[ $folder/ != "$root"/* ]] || fail "$folder is inside the checkout, whose build files would apply"
mkdir -p "$folder"
cd "$folder"
[ -z "$(ls -A)" ] || fail "$folder is not empty"

# The user's cache may hold an older build under the same version. So the bot gets a cache of its own, which links only
# the other packages.
shared=${NUGET_PACKAGES:-$HOME/.nuget/packages}
mkdir cache
find "$shared" -mindepth 1 -maxdepth 1 -not -iname 'vivim.*' -exec ln -s -t cache {} +
cat > nuget.config << END
<configuration>
  <packageSources><add key="vivim" value="$packages" /></packageSources>
</configuration>
END
sed "s|^#:project .*|#:package Vivim.Devices@$version|" "$root/samples/bot.cs" > bot.cs
NUGET_PACKAGES=$folder/cache dotnet build bot.cs -o bin --artifacts-path artifacts -v quiet -nologo \
  --disable-build-servers -p:NuGetAudit=false -p:TreatWarningsAsErrors=true >&2
cmp "${found[0]}" "cache/vivim.devices/$version/vivim.devices.$version.nupkg" >&2
echo "$folder/bin/bot"
