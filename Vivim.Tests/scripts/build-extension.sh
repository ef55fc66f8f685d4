#!/usr/bin/env bash
# Follows docs/guides/extensions.md with the packages of ./pack.sh: makes the template's project, runs its test, and
# publishes it into FOLDER/extensions/trending.
#   build-extension.sh PACKAGES FOLDER
# FOLDER must be missing, and outside the checkout.
set -euo pipefail
# shellcheck source=Vivim.Tests/scripts/tools/package-cache.sh
. "$(dirname "$0")/tools/package-cache.sh"
packages=$(readlink -f "$1")
mkdir "$2"
cd "$2"
use_packages "$packages"
own_templates=(--debug:custom-hive "$PWD/templates")
options=(--disable-build-servers -p:NuGetAudit=false -p:TreatWarningsAsErrors=true)

dotnet new install "$packages"/Vivim.Templates.*.nupkg "${own_templates[@]}"
dotnet new vivim-extension -o Trending "${own_templates[@]}"
dotnet test Trending "${options[@]}" | tee test.log
grep -q 'Passed: *1,' test.log
dotnet publish Trending/Trending -o extensions/trending "${options[@]}"
[ "$(cat Trending/Trending/*.cs | wc -l)" -lt 80 ]

# A project's name need not be one that an extension can have.
dotnet new vivim-extension -o 'My.Own-Tags2' "${own_templates[@]}"
grep -q 'Name => "myowntags2"' My.Own-Tags2/My.Own-Tags2/Extension.cs
