# shellcheck shell=bash
# Builds the solution and runs xunit tests, as steps.
# shellcheck disable=SC2154 # steps.sh sets step_log and log_folder.

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# The totals are read from the runner's English summary.
export DOTNET_CLI_UI_LANGUAGE=en
# Hundreds of short processes spend most of their time compiling. These settings make that cheaper; 3e8 is 1,000 in hex.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=3e8 DOTNET_EnableWriteXorExecute=0
# The processors are always busy here, so a thread that spins only takes time from others.
export DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

# Which build in artifacts/bin the tests run: release or edit.
export TEST_CONFIGURATION=release
export ReadyToRunCache=${XDG_CACHE_HOME:-$HOME/.cache}/vivim-tests/ready-to-run

require_sdk() {
  dotnet --version > /dev/null 2>&1 && return
  echo "The .NET 11 SDK is missing: see https://dotnet.microsoft.com/download"
  failed=$((failed + 1))
  finish
}

# build [OPTION...]
build() {
  if [ "$TEST_CONFIGURATION" = release ]; then
    prepare "build" 20 build_and_stamp Vivim.sln -c Release -nodeReuse:false "$@"
  else
    # The compiler server stays, because a warm compiler is much faster on the next edit. It exits when idle.
    keep_servers=yes prepare "build without analyzers" 15 build_and_stamp Vivim.Tests -c Edit "$@"
  fi
}

# The stamps tell ./vivim that it need not build the programs again.
build_and_stamp() {
  local project start=$log_folder/build-start
  touch "$start"
  dotnet build -v minimal "$@" || return
  for project in Vivim.Gateway Vivim.Cli; do touch -r "$start" "artifacts/$project.$TEST_CONFIGURATION.stamp"; done
}

# built PROJECT [ASSEMBLY]: prints the path of a program.
built() { echo "artifacts/bin/$1/$TEST_CONFIGURATION/${2:-$1}.dll"; }

simulate() { dotnet "$(built Vivim.Simulator)" "$@"; }

# run_xunit NAME MINUTES FILTER [SETTING...]: counts each test, and names the slowest classes.
run_xunit() {
  local trx=${1//[^A-Za-z0-9]/-}.trx test
  suite "$1" "$2" run_vstest "$trx" "${@:3}"
  # A run that is stopped writes no TRX file.
  if [ ! -f "$log_folder/$trx" ]; then
    while read -r test; do failed_steps+=("$test"); done < <(sed -n 's/^  Failed //p' "$step_log" | head -n 10)
  fi
  sed -n 's/^SLOW: /      /p' "$step_log" | sort -rn | head -n 5
}

# run_vstest TRX FILTER [SETTING...]
run_vstest() {
  # Ends the run, and names the test, if no test has finished for this long.
  local hang_timeout=$((540 + ${FUZZ_SECONDS:-0}))s status
  rm -f "$log_folder/$1"
  dotnet test "$(built Vivim.Tests)" --filter "$2" --logger 'console;verbosity=normal' --logger "trx;LogFileName=$1" \
    --results-directory "$log_folder" --blame-hang-timeout "$hang_timeout" --blame-hang-dump-type none \
    -- RunConfiguration.TreatNoTestsAsError=true RunConfiguration.ForwardStandardOutput=false "${@:3}"
  status=$?
  # The runner names a test that hangs or ends the process only in its own output.
  sed -n '/^The test running when the crash occurred/,/^ *$/s/^Vivim\..*/FAILED: &: it did not end/p' "$step_log"
  awk -f Vivim.Tests/scripts/harness/xunit-summary.awk "$log_folder/$1"
  return $status
}
