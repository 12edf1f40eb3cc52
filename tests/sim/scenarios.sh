#!/usr/bin/env bash
# Runs every scenario in scenarios/ with COUNT seeds from FIRST on. A few seeds may miss what a scenario requires, which
# is inconclusive. That scenario then runs with twice as many, up to eight times COUNT, and must pass. The longer run
# includes the same seeds, so it hides no result.
#
#   tests/sim/scenarios.sh [--short] FIRST COUNT [OPTION]     raftsim on PATH; OPTION is passed to `raftsim run`
#
# --short leaves out the scenarios of tests/coverage/redundant.txt.
#
# The seed alone decides which switches are drawn. With OPTION, each scenario therefore adds a number to FIRST that
# depends only on its name. Only the plain run repeats its first seed to check that it is deterministic.
#
# Exit status: 0 every scenario passed, 1 one did not, 64 wrong arguments.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
omitted=/dev/null
if [ "${1:-}" = --short ]; then omitted=tests/coverage/redundant.txt; shift; fi
[[ ($# = 2 || $# = 3) && $1 =~ ^[1-9][0-9]{0,8}$ && $2 =~ ^[1-9][0-9]{0,5}$ ]] ||
  { echo "usage: tests/sim/scenarios.sh [--short] FIRST COUNT [OPTION]" >&2; exit 64; }
export first=$1 count=$2 option=${3-}

run_scenario() {
  local seeds output status first=$first
  if [ -n "$option" ]; then
    # A scenario that is expected to fail may need exactly its own faults.
    if grep -q '"expect": *{ *"fail"' "$1"; then return; fi
    first=$((first + $(cksum <<<"$1" | cut -d ' ' -f 1) % 100000))
  fi
  for ((seeds = count; seeds <= 8 * count; seeds *= 2)); do
    status=0
    output=$(raftsim run "$1" ${option:+"$option" --no-expect --no-repeat} --jobs 1 \
      --seeds "$first..$((first + seeds - 1))" 2>&1) || status=$?
    [ $status = 2 ] || break
  done
  if [ $status = 0 ]; then echo "${output%%$'\n'*}"; else echo "$output"; return 1; fi
}
export -f run_scenario
printf '%s\n' scenarios/*.json | grep -vxFf <(sed 's|.*|scenarios/&.json|' $omitted) |
  xargs -P "$(nproc)" -n 1 bash -c 'run_scenario "$0"' || exit 1
