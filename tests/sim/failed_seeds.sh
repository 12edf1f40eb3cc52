#!/usr/bin/env bash
# Replays the seeds of scenarios in tests/failed_seeds.txt.
#
#   tests/sim/failed_seeds.sh RAFTSIM
#
# Exit status: 0 every seed passed, 1 one did not.
set -euo pipefail
raftsim=$(readlink -f "$1")
cd "$(dirname "$(readlink -f "$0")")/../.."
grep '^scenarios/' tests/failed_seeds.txt | xargs -P "$(nproc)" -L 1 tests/sim/one_seed.sh "$raftsim" || exit 1
