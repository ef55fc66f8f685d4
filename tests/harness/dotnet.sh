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

configuration=release

require_sdk() {
  dotnet --version > /dev/null 2>&1 && return
  echo "The .NET 10 SDK is missing: see https://dotnet.microsoft.com/download"
  failed=1
  finish
}

build_release() {
  prepare "build" 20 dotnet build Vivim.sln -c Release -v minimal -nodeReuse:false || finish
}

# The compiler server stays, because a warm compiler is much faster on the next edit. It exits when idle.
build_for_editing() {
  configuration=edit
  keep_servers=yes prepare "build without analyzers" 15 dotnet build Vivim.Tests -c Edit -v minimal || finish
}

simulate() { dotnet artifacts/bin/Vivim.Simulator/release/Vivim.Simulator.dll "$@"; }

# run_xunit NAME MINUTES FILTER [SETTING...]: counts each test.
run_xunit() {
  # Ends the run, and names the test, if no test has finished for this long.
  local hang_timeout=$((540 + ${FUZZ_SECONDS:-0}))s
  local status failures
  run_logged "$1" "$2" dotnet test "artifacts/bin/Vivim.Tests/$configuration/Vivim.Tests.dll" --filter "$3" \
    --logger 'console;verbosity=normal' --logger "trx;LogFileName=${1//[^A-Za-z0-9]/-}.trx" \
    --results-directory "$log_folder" --blame-hang-timeout "$hang_timeout" --blame-hang-dump-type none \
    -- RunConfiguration.TreatNoTestsAsError=true RunConfiguration.ForwardStandardOutput=false "${@:4}"
  status=$?
  failures=$(count_tests Failed)
  # The run broke off, or no test matched.
  if [ $status -ne 0 ] && [ "$failures" -eq 0 ]; then failures=1; fi
  passed=$((passed + $(count_tests Passed)))
  failed=$((failed + failures))
  skipped=$((skipped + $(count_tests Skipped)))
}

# count_tests OUTCOME: reads a line such as "     Passed: 60".
count_tests() { awk -v label="$1:" 'NF == 2 && $1 == label { count = $2 } END { print count + 0 }' "$step_log"; }
