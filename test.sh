#!/usr/bin/env bash
# Runs the tests. docs/internals/testing.md describes the tiers and their parts.
set -u
cd "$(dirname "$0")" || exit
. Vivim.Tests/scripts/harness/steps.sh
. Vivim.Tests/scripts/harness/dotnet.sh
. Vivim.Tests/scripts/harness/install.sh
. Vivim.Tests/scripts/harness/system.sh
. Vivim.Tests/scripts/harness/soak.sh

print_usage() {
  cat << END
usage: ./test.sh                 the quick tier; needs only the .NET SDK
       ./test.sh system [PART]   one short test per real component; installs what it needs
       ./test.sh soak [PART]     the long runs
       ./test.sh fast            the quick tier's xunit tests, built without analyzers
       ./test.sh NAME            a folder of Vivim.Tests, or the tests whose name contains NAME

After a PART, --edit takes the build of the last two, which has no analyzers and is not precompiled.

system: ${system_parts[*]}
soak:   ${soak_parts[*]}

The last line is "N passed, N failed, N skipped". The exit code is 0 only if nothing failed.
END
}

refuse() {
  echo "test.sh: $1" >&2
  print_usage >&2
  exit 2
}

run_quick_tier() {
  # This is the build that must have analyzers, whatever the caller's environment says.
  unset RunAnalyzers
  # Precompiling pays only where many nodes start.
  build -p:ReadyToRun=false || finish
  start_lane run_quick_scripts
  run_quick_tests
  join_lane
}

# shellcheck disable=SC2329 # start_lane calls it.
run_quick_scripts() {
  step "format" 5 dotnet format whitespace . --folder --verify-no-changes --exclude artifacts
  step "100 simulator seeds" 5 simulate --seeds 100 --byzantine
}

build_for_editing() {
  TEST_CONFIGURATION=edit
  build || finish
}

# Only one quick test starts a node, so more tests may run at once than xunit.runner.json allows.
run_quick_tests() {
  run_xunit "quick tests" 20 'Tier!=system&Tier!=soak' xUnit.MaxParallelThreads=3
}

# run_named_tests NAME: runs the matching tests of all tiers.
run_named_tests() {
  local name=${1#Vivim.Tests/}
  name=${name%/}
  if [ -d "Vivim.Tests/$name" ]; then name=Vivim.Tests.${name//\//.}.; fi
  run_xunit "tests of $1" 90 "FullyQualifiedName~$name"
}

# run_parts TIER NAME PART...: runs the parts that NAME selects, or all if it is empty.
# The name "faults" selects each of its numbered parts.
run_parts() {
  local tier=$1 name=$2 part selected=()
  for part in "${@:3}"; do
    case $name in "" | "$part" | "${part%-*}") selected+=("$part") ;; esac
  done
  [ ${#selected[@]} -gt 0 ] || refuse "the $tier tier has no part '$name'"
  "run_$tier" "${selected[@]}"
}

if [ $# -eq 3 ] && [ "$3" = --edit ]; then
  [ "$2" != deploy ] || refuse "the part deploy packs the Release build"
  TEST_CONFIGURATION=edit
  set -- "$1" "$2"
fi
case ${1:-} in
  -h | --help) print_usage; exit ;;
  -*) refuse "unknown option $1" ;;
  system | soak) [ $# -le 2 ] || refuse "name one part at most" ;;
  *) [ $# -le 1 ] || refuse "name one folder or test at most" ;;
esac
require_sdk
case ${1:-} in
  "") run_quick_tier ;;
  system) run_parts system "${2:-}" "${system_parts[@]}" ;;
  soak) run_parts soak "${2:-}" "${soak_parts[@]}" ;;
  fast) build_for_editing; run_quick_tests ;;
  *) build_for_editing; run_named_tests "$1" ;;
esac
finish
