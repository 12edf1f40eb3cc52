#!/usr/bin/env bash
# Runs one seed of some scenarios with a sanitized raftsim. Together they use every kind of client, several groups and
# SQLite, and they pause and kill clients.
#
#   tests/sanitize/simulator.sh RAFTSIM [SEED [SCENARIO...]]     default: seed 1 of all of them
#   tests/sanitize/simulator.sh --list                           prints their files
#
# Exit status: 0 no run failed and no process wrote a report, 1 otherwise, 64 wrong arguments.
set -euo pipefail
scenarios=(scenarios/{command-lines,commands-under-locks,upload-once,http,redis,upgrade-of-groups,old-log}.json)
[ "$*" != --list ] || { printf '%s\n' "${scenarios[@]}"; exit; }
[ -x "${1:-}" ] || { echo "usage: tests/sanitize/simulator.sh RAFTSIM [SEED [SCENARIO...]]" >&2; exit 64; }
[ $# -le 2 ] || scenarios=("${@:3}")
raftsim=$(readlink -f "$1")
cd "$(dirname "$(readlink -f "$0")")/../.."
reports=$(mktemp -d)
trap 'rm -r "$reports"' EXIT
# Reports go to files, because a worker process is not judged by its exit code alone.
options=log_path=$reports/report:external_symbolizer_path=$(command -v addr2line)
export ASAN_OPTIONS=$options UBSAN_OPTIONS=$options:print_stacktrace=1

failed=0
printf '%s\n' "${scenarios[@]}" |
  xargs -P "$(nproc)" -I{} tests/sim/one_seed.sh "$raftsim" {} "${2:-1}" --no-expect || failed=1
for report in "$reports"/*; do
  [ ! -e "$report" ] || { cat "$report"; failed=1; }
done
exit $failed
