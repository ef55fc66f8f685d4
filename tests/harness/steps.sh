# shellcheck shell=bash
# Runs steps under a time limit, ends the processes that they leave behind, and counts their results.

readonly SKIPPED=77 TIMED_OUT=124
log_folder=artifacts/tests
seconds_per_minute=60
passed=0
failed=0
skipped=0
failed_steps=()
# The running step's process group, and its log.
step_group=
step_log=

trap 'end_step_processes' EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM

# step NAME MINUTES COMMAND...: one check that passes or fails as a whole, or says why it cannot run and exits with 77.
step() {
  run_logged "$@"
  case $? in
    0) passed=$((passed + 1)) ;;
    "$SKIPPED") skipped=$((skipped + 1)) ;;
    *) failed=$((failed + 1)) ;;
  esac
}

# prepare NAME MINUTES COMMAND...: a step that is no test, so it counts only if it fails.
prepare() {
  run_logged "$@"
  case $? in 0 | "$SKIPPED") return 0 ;; esac
  failed=$((failed + 1))
  return 1
}

# run_logged NAME MINUTES COMMAND...: returns the command's exit code, and leaves its output in $step_log.
# If keep_servers is set, the processes of a command that ends by itself stay.
run_logged() {
  local name=$1 minutes=$2 start=$SECONDS status
  mkdir -p "$log_folder"
  step_log=$log_folder/${name//[^A-Za-z0-9]/-}.log
  # Job control gives the step a process group of its own.
  set -m
  (export TEST_RUN_ID=$$; "${@:3}") < /dev/null > "$step_log" 2>&1 &
  step_group=$!
  set +m
  await_step "$name" "$minutes"
  status=$?
  if [ -n "${keep_servers:-}" ] && [ $status -ne $TIMED_OUT ]; then step_group=; fi
  end_step_processes
  report_step "$name ($((SECONDS - start)) s)" $status
  return $status
}

# await_step NAME MINUTES: waits for the running step, and prints its latest line each minute.
await_step() {
  local start=$SECONDS minutes=0
  while kill -0 "$step_group" 2> /dev/null; do
    if [ $(((SECONDS - start) / seconds_per_minute)) -gt $minutes ]; then
      minutes=$((minutes + 1))
      if [ $minutes -ge "$2" ]; then
        echo "      $1 has reached its limit of $2 min"
        return $TIMED_OUT
      fi
      echo "      $1, $minutes min: $(grep . "$step_log" | tail -n 1 | cut -c 1-120)"
    fi
    sleep 0.1
  done
  wait "$step_group"
}

# report_step TITLE STATUS
report_step() {
  case $2 in
    0) echo "PASS  $1" ;;
    "$SKIPPED") echo "SKIP  $1" ;;
    *)
      echo "FAIL  $1; the whole output is in $step_log"
      grep -vE '^  Passed |^\[xUnit.net [0-9:.]+\]       ' "$step_log" | tail -n 200 | sed 's/^/      /'
      failed_steps+=("$1")
      return
      ;;
  esac
  grep -E '^(SKIPPED|  Skipped) ?' "$step_log" | head -n 10 | sed 's/^ */      /'
}

end_step_processes() {
  local escaped
  [ -n "$step_group" ] || return 0
  # The group goes first, so that a script can still use its servers while it cleans up.
  terminate "-$step_group"
  # A daemon leaves the group, but keeps the environment. Only Linux shows that.
  while read -r escaped; do
    terminate "$escaped"
  done < <(grep -lzxs "TEST_RUN_ID=$$" /proc/[0-9]*/environ | cut -d / -f 3)
  step_group=
}

# terminate TARGET: asks a process or a group to end, and kills it after a minute.
terminate() {
  local deadline=$((SECONDS + seconds_per_minute))
  kill -TERM -- "$1" || return 0
  while kill -0 -- "$1" && [ $SECONDS -lt $deadline ]; do sleep 0.1; done
  kill -KILL -- "$1"
} 2> /dev/null

# require PROGRAM...: skips the running step unless all programs are installed.
require() {
  local program
  for program; do
    if ! command -v "$program" > /dev/null; then
      echo "SKIPPED: $program is not installed"
      exit $SKIPPED
    fi
  done
}

finish() {
  echo "== done ($SECONDS s)"
  [ ${#failed_steps[@]} -eq 0 ] || printf 'FAILED: %s\n' "${failed_steps[@]}"
  echo "$passed passed, $failed failed, $skipped skipped"
  exit $((failed > 0))
}
