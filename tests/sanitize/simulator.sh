#!/usr/bin/env bash
# Runs one seed of some scenarios with a sanitized raftsim. Together they use every kind of client, several groups and
# SQLite, and they pause and kill clients.
#
#   tests/sanitize/simulator.sh RAFTSIM
#
# Exit status: 0 no run failed and no process wrote a report, 1 otherwise, 64 wrong arguments.
set -euo pipefail
[[ $# = 1 && -x $1 ]] || { echo "usage: tests/sanitize/simulator.sh RAFTSIM" >&2; exit 64; }
raftsim=$(readlink -f "$1")
cd "$(dirname "$(readlink -f "$0")")/../.."
reports=$(mktemp -d)
trap 'rm -r "$reports"' EXIT
# Reports go to files, because a worker process is not judged by its exit code alone.
options=log_path=$reports/report:external_symbolizer_path=$(command -v addr2line)
export ASAN_OPTIONS=$options UBSAN_OPTIONS=$options:print_stacktrace=1 raftsim

# One seed cannot meet everything that a scenario requires, which is exit code 2. It must still have run to its end.
run_scenario() {
  local output status=0
  output=$("$raftsim" run "scenarios/$1.json" --seeds 1 --jobs 1 --output json 2>&1) || status=$?
  [[ $status = [02] ]] && jq -se 'any(.seed == 1 and .verdict == "pass")' <<<"$output" >/dev/null || { echo "$output"; return 1; }
  echo "sanitize: $1 passed in $SECONDS s"
}
export -f run_scenario

failed=0
printf '%s\n' command-lines commands-under-locks upload-once http redis upgrade-of-groups old-log |
  xargs -P "$(nproc)" -n 1 bash -c 'run_scenario "$0"' || failed=1
for report in "$reports"/*; do
  [ ! -e "$report" ] || { cat "$report"; failed=1; }
done
exit $failed
