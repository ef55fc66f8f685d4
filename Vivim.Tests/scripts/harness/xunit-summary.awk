# Reads a TRX file. Prints the skipped and failed tests with their reasons, the seconds of each class, and the totals.
function attribute(name) {
  if (!match($0, " " name "=\"[^\"]*")) return ""
  return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
}

/<UnitTestResult / {
  test = attribute("testName")
  sub(/\(.*/, "", test)
  outcome = attribute("outcome")
  count[outcome]++
  class = test
  sub(/\.[^.]*$/, "", class)
  sub(/.*\./, "", class)
  split(attribute("duration"), time, ":")
  seconds[class] += 3600 * time[1] + 60 * time[2] + time[3]
}

outcome == "NotExecuted" && /<Message>/ {
  gsub(/ *<\/?Message>/, "")
  print "SKIPPED: " test ": " $0
  outcome = ""
}

outcome == "Failed" && /<Message>/ {
  gsub(/ *<\/?Message>/, "")
  print "FAILED: " test ": " substr($0, 1, 400)
  outcome = ""
}

END {
  for (class in seconds) if (seconds[class] >= 10) printf "SLOW: %d s %s\n", seconds[class], class
  printf "%d passed, %d failed, %d skipped\n", count["Passed"], count["Failed"], count["NotExecuted"]
}
