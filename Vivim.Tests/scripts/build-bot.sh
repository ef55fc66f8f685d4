#!/usr/bin/env bash
# Builds a C# sample against the packages of ./pack.sh, as a user would, and prints the path of the program.
#   build-bot.sh PACKAGES FOLDER [SAMPLE]
# FOLDER must be empty or missing, and outside the checkout. SAMPLE is samples/bot.cs by default.
set -euo pipefail
root=$(readlink -f "$(dirname "$0")/../..")

fail() {
  echo "build-bot.sh: $1" >&2
  exit 2
}

[[ $# -eq 2 || $# -eq 3 ]] || fail "usage: build-bot.sh PACKAGES FOLDER [SAMPLE]"
sample=$(readlink -f "${3:-$root/samples/bot.cs}")
library=$(sed -n 's|^#:project .*/||p' "$sample")
name=$(basename "$sample" .cs)
packages=$(readlink -f "$1")
found=("$packages/$library".*.nupkg)
if [ ${#found[@]} -ne 1 ] || [ ! -f "${found[0]}" ]; then fail "$packages must hold one $library package"; fi
version=${found[0]##*/"$library".}
version=${version%.nupkg}
folder=$(readlink -m "$2")
[[ $folder/ != "$root"/* ]] || fail "$folder is inside the checkout, whose build files would apply"
mkdir -p "$folder"
cd "$folder"
[ -z "$(ls -A)" ] || fail "$folder is not empty"

. "$root/Vivim.Tests/scripts/tools/package-cache.sh"
use_packages "$packages"
sed "s|^#:project .*|#:package $library@$version|" "$sample" > "$name.cs"
dotnet build "$name.cs" -o bin --artifacts-path artifacts -v quiet -nologo \
  --disable-build-servers -p:NuGetAudit=false -p:TreatWarningsAsErrors=true >&2
cmp "${found[0]}" "cache/${library,,}/$version/${library,,}.$version.nupkg" >&2
echo "$folder/bin/$name"
