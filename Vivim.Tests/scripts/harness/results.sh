# shellcheck shell=bash
# Reports and counts what a step's exit code and log say.
# A step names each check that it skips in a line "SKIPPED: REASON" or "SKIPPED: CHECK: REASON".
# A suite names each test that fails in a line "FAILED: TEST: CAUSE".

readonly SKIPPED=77
# With CI=true, a skip fails unless a line of this file is part of it.
allowed_skips=Vivim.Tests/scripts/harness/allowed-skips.txt

reset_results() {
  passed=0
  failed=0
  skipped=0
  failed_steps=()
}
reset_results

# record_step KIND TITLE STATUS LOG: fails if the step has failed.
# A `check` counts as one test, a `suite` as its own totals say, and a `preparation` only if it fails.
record_step() {
  local kind=$1 title=$2 status=$3 log=$4 passes=0 failures=0 skips=0 reasons test
  if [ "$kind" = suite ]; then read -r passes failures skips < <(read_totals "$log"); fi
  if [ "$kind" = check ] && [ "$status" -eq 0 ]; then passes=1; fi
  if [ "$status" -eq $SKIPPED ]; then
    skips=1
  elif [ "$status" -ne 0 ] || { [ "$kind" = suite ] && [ $((passes + skips)) -eq 0 ]; }; then
    # The step may have broken off before it counted a failure.
    failures=$((failures > 0 ? failures : 1))
  fi
  reasons=$(list_skips "$log" "$skips")
  skips=$(grep -c . <<< "$reasons")

  if [ "$failures" -gt 0 ]; then
    echo "FAIL  $title; the whole output is in $log"
    grep -vE '^  Passed |^SLOW: |^\[xUnit.net [0-9:.]+\]       ' "$log" | tail -n 200 | sed 's/^/      /'
  elif [ "$skips" -eq 0 ]; then
    echo "PASS  $title"
  elif [ "${CI:-}" = true ] && grep -qvFf <(grep . "$allowed_skips") <<< "$reasons"; then
    echo "FAIL  $title; CI may skip only what $allowed_skips lists"
    failures=1
  elif [ "$passes" -gt 0 ]; then
    echo "PART  $title"
  else
    echo "SKIP  $title"
  fi
  [ "$skips" -eq 0 ] || summarize_skips <<< "$reasons"

  passed=$((passed + passes))
  failed=$((failed + failures))
  [ "$kind" = preparation ] || skipped=$((skipped + skips))
  [ "$failures" -gt 0 ] || return 0
  failed_steps+=("$title")
  # The end of the run repeats these, because a long output is often cut in the middle.
  while read -r test; do failed_steps+=("$test"); done < <(sed -n 's/^FAILED: //p' "$log" | head -n 10)
  return 1
}

# read_totals LOG: adds up the lines "N passed, N failed, N skipped".
read_totals() {
  awk '/^[0-9]+ passed, [0-9]+ failed, [0-9]+ skipped$/ { passed += $1; failed += $3; skipped += $5 }
    END { print passed + 0, failed + 0, skipped + 0 }' "$1"
}

# list_skips LOG COUNT: prints a line per skip, and at least COUNT, so that a silent skip shows too.
list_skips() {
  awk -v count="$2" 'sub(/^SKIPPED:? /, "") { print; count-- } END { while (count-- > 0) print "it gives no reason" }' "$1"
}

# Prints each reason once. The log names the checks.
summarize_skips() {
  awk '{ whole = $0; at = index($0, ": "); reason = at ? substr($0, at + 2) : $0; count[reason]++; only[reason] = whole }
    END { for (r in count) printf "      %d skipped: %s\n", count[r], (count[r] > 1 ? r : only[r]) }' | sort -rn
}

finish() {
  echo "== done ($SECONDS s)"
  [ ${#failed_steps[@]} -eq 0 ] || printf 'FAILED: %s\n' "${failed_steps[@]}"
  echo "$passed passed, $failed failed, $skipped skipped"
  exit $((failed > 0))
}
