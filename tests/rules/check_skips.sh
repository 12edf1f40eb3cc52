#!/usr/bin/env bash
# Prints every skipped or disabled test with its message, and fails unless tests/skips.txt lists it.
#
#   tests/rules/check_skips.sh REPORT…             files of `--gtest_output=xml:`
#   tests/rules/check_skips.sh --subcommand NAME   `./dev NAME` has exited with 77
#
# Exit status: 0 every skip is listed, 1 one is not, 2 a report or the list cannot be used.
set -euo pipefail
root=$(readlink -f "$(dirname "$(readlink -f "$0")")/../..")

die() { echo "check_skips: $*" >&2; exit 2; }

# Prints NAME, a tab and MESSAGE for each test of the report that did not run to its end.
skipped_tests() {
  awk '
    function attribute(text, name) {
      if (!match(text, "[ \t\n]" name "=\"[^\"]*\"")) return ""
      return substr(text, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
    }
    function one_line(text) {
      gsub(/&#x0A;|[\t\n]/, " ", text); gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text)
      gsub(/&quot;/, "\"", text); gsub(/&apos;/, "\047", text); gsub(/&amp;/, "\\&", text); sub(/ +$/, "", text)
      return text
    }
    BEGIN { RS = "<testcase" }
    NR > 1 {
      tag = substr($0, 1, index($0, ">"))
      name = attribute(tag, "classname") "." attribute(tag, "name"); result = attribute(tag, "result")
      if (result == "suppressed") message = "disabled"
      else if (match($0, /<skipped[^>]*>/)) message = attribute(substr($0, RSTART, RLENGTH), "message")
      else if (result == "skipped") message = "no message"
      else next
      print one_line(name) "\t" one_line(message)
    }' "$1"
}

# Prints the reason for which the list allows the test to be skipped, or nothing.
listed_reason() {
  local pattern unless reason
  while read -r pattern unless reason; do
    [[ $pattern != '' && $pattern != '#'* ]] || continue
    [ -n "$reason" ] || die "tests/skips.txt: '$pattern' needs a path or -, and a reason"
    # shellcheck disable=SC2053
    if [[ $1 == $pattern && ($unless == - || ! -e $root/$unless) ]]; then echo "$reason"; return; fi
  done <"$root/tests/skips.txt"
}

# check NAME MESSAGE
check() {
  local reason
  reason=$(listed_reason "$1")
  if [ -n "$reason" ]; then
    echo "skipped     $1: $2 (listed: $reason)"
  else
    echo "NOT LISTED  $1: $2"
    unlisted=$((unlisted + 1))
  fi
}

[ $# != 0 ] || die "usage: tests/rules/check_skips.sh REPORT… or --subcommand NAME"
unlisted=0
if [[ $# = 2 && $1 = --subcommand ]]; then
  check "dev:$2" 'exit code 77'
  set --
fi
for report; do
  [[ -f $report && -r $report ]] || die "cannot read $report"
  grep -q '<testcase' "$report" || die "$report holds no test"
  grep -q '</testsuite' "$report" || die "$report is incomplete"
  skipped=$(skipped_tests "$report")
  [ -n "$skipped" ] || continue
  while IFS=$'\t' read -r name message; do check "$name" "$message"; done <<<"$skipped"
done
[ "$unlisted" = 0 ] || { echo "check_skips: $unlisted skipped, but not listed in tests/skips.txt" >&2; exit 1; }
