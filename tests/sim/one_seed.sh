#!/usr/bin/env bash
# Runs one seed of a scenario. One seed cannot meet everything that the scenario requires, which is exit code 2 of
# raftsim. The seed itself must pass.
#
#   tests/sim/one_seed.sh RAFTSIM SCENARIO SEED [OPTION...]     OPTION is passed to `raftsim run`
#
# Exit status: 0 the seed passed, 1 it did not.
status=0
output=$("$1" run "$2" --seeds "$3" --jobs 1 --no-repeat --output json "${@:4}" 2>&1) || status=$?
[[ $status = [02] ]] && jq -se 'any(has("seed") and .verdict == "pass")' <<<"$output" >/dev/null ||
  { echo "$output"; exit 1; }
echo "${*:2} passed in $SECONDS s"
