#!/usr/bin/env bash
# Runs the standing scenarios with an instrumented raftsim and reports what they reach of core. See README.md.
#
#   run.sh [SEEDS]    runs seeds 1 to SEEDS of each scenario (default: 10)
set -euo pipefail
cd "$(dirname "$0")/../.."
seeds=${1:-10}
[[ $seeds =~ ^[1-9][0-9]*$ ]] || { echo "coverage: invalid number of seeds '$seeds'; use a positive integer" >&2; exit 64; }
out=build/coverage
rm -rf "$out/profiles"

# Concurrent processes must not share a profile, because lost increments make unreached code look reached. With %c, the
# counters are mapped to the file, so worker processes need no exit handler. Exit code 2 is an inconclusive verdict.
run_scenario() {
  local own
  own=$out/profiles/$(basename "$1" .json)
  LLVM_PROFILE_FILE="$own/%p%c.profraw" "$out/raftsim" run "$1" --seeds "1..$seeds" --jobs 1 >"$own.log" ||
    [ $? = 2 ] || { cat "$own.log"; return 1; }
}
export -f run_scenario
export out seeds
mkdir -p "$out/profiles"
printf '%s\0' scenarios/*.json | xargs -0 -n 1 -P "$(nproc)" bash -c 'run_scenario "$0"'

llvm-profdata-22 merge -sparse -o "$out/merged.profdata" "$out"/profiles/*/*.profraw
llvm-cov-22 export -format=lcov -skip-functions -skip-expansions -instr-profile "$out/merged.profdata" "$out/raftsim" \
  "$PWD/core" >"$out/core.lcov"
python3 tests/coverage/redundant.py "$out/raftsim" "$out/profiles" >"$out/redundant.txt"
exec python3 tests/coverage/report.py "$out/core.lcov" "$out/unreached.txt"
