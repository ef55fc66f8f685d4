#!/usr/bin/env bash
# Tests steps.sh. A runner that lost a failure or left a node running would spoil every other result.
set -u
cd "$(dirname "$0")/../.." || exit
. tests/harness/steps.sh
require setsid flock
log_folder=artifacts/tests/selftest
seconds_per_minute=1

# expect CLAIM COMMAND...
expect() {
  "${@:2}" && return
  echo "not true: $1"
  exit 1
}

# Leaves a child and a daemon that ignore SIGTERM. The lock is free once both have ended.
leave_processes() {
  exec 9> "$log_folder/lock"
  flock 9
  trap '' TERM
  sleep 60 &
  setsid sleep 60 &
  sleep "$1"
}

step passes 30 true
step fails 30 false
step skips 30 require no-such-program
expect "each outcome counts once" [ "$passed $failed $skipped" = "1 1 1" ]

step "leaves processes" 30 leave_processes 0.5
expect "a step's processes end with it" flock --wait 10 "$log_folder/lock" true

step hangs 2 leave_processes 60 > "$log_folder/output"
expect "a step fails at its limit" [ $failed -eq 2 ]
expect "a hanging step's processes end" flock --wait 10 "$log_folder/lock" true
expect "a long step shows progress" grep -q 'hangs, 1 min' "$log_folder/output"

(finish)
expect "a failure sets the exit code" [ $? -eq 1 ]
