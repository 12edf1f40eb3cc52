#!/usr/bin/env bash
# Runs the tests of a sanitized build, and a cluster of its lockd. `./dev sanitize` builds what it needs.
#
#   tests/sanitize/run.sh PRESET PROGRAM...     test programs of build/PRESET; lockctl and raftsim on PATH
#
# Exit status: 0 no test failed, none was skipped without a reason, and no process wrote a report; 1 otherwise.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
build=$PWD/build/$1
shift
results=$build/results
rm -rf "$results"
mkdir -p "$results/reports"
# Reports go to files, because a test does not see the standard error of every server that it starts.
options=log_path=$results/reports/report:external_symbolizer_path=$(command -v addr2line)
export ASAN_OPTIONS=$options TSAN_OPTIONS=$options UBSAN_OPTIONS=$options:print_stacktrace=1
# The optimized build tries more cases of each property, at a fraction of the cost.
export RC_PARAMS="seed=1 max_success=10 ${RC_PARAMS:-}" LOCKD_FUZZ_CASES=${LOCKD_FUZZ_CASES:-1000}
TMPDIR=$(tests/lib/memory_directory.sh)
export TMPDIR
# This test only repeats one write at length, and would take a minute here. The optimised build runs it.
export GTEST_FILTER=-RestoredCluster.WithGroupsStaysBehindTheClockAndStillWritesQuickly

# One process runs all the tests of a program: a sanitized process is slow to start and to exit.
run_program() {
  local from=$SECONDS
  "$(find "$build/tests" -name "$1" -type f)" --gtest_brief=1 --gtest_output="xml:$results/$1.xml" \
    >"$results/$1.log" 2>&1 && grep -q 'PASSED *\] [1-9]' "$results/$1.log" ||
    { cat "$results/$1.log"; echo "sanitize: $1 failed"; return 1; }
  echo "sanitize: $1: $(grep -o 'PASSED.*' "$results/$1.log" | tr -dc 0-9) tests passed in $((SECONDS - from)) s"
}
export -f run_program
export build results

failed=0
printf '%s\n' "$@" | xargs -P "$(nproc)" -n 1 bash -c 'run_program "$0"' || failed=1
tests/rules/check_skips.sh "$results"/*.xml || failed=1
tests/sanitize/cluster.sh "$build/lockd" || failed=1
for report in "$results"/reports/*; do
  [ ! -e "$report" ] || { cat "$report"; failed=1; }
done
exit $failed
