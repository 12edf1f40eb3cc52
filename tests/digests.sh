#!/usr/bin/env bash
# digests.sh: the same scenario and seed give the same digest under every compiler, optimisation level and sanitizer.
#   digests.sh [--short]     --short: gcc -O2 and clang -O0 only, a seed of every sixth scenario
set -euo pipefail
cd "$(dirname "$0")/.."
presets=(release debug clang clang-debug asan)
seeds=1..3
mapfile -t scenarios < <(printf '%s\n' scenarios/*.json)
[ "${1:-}" != --short ] || {
  presets=(release clang-debug) seeds=1
  mapfile -t scenarios < <(printf '%s\n' scenarios/*.json | awk 'NR % 6 == 1')
}

# digests_of PRESET SCENARIO: a line that names the scenario, its seeds and their digests.
digests_of() {
  local code=0 run
  run=$("build/$1/raftsim" run "$2" --seeds "$seeds" --output json 2>/dev/null) || code=$?
  # A few seeds may miss a scenario's required coverage or its expected failure. Inconclusive (2) and failed (1) runs
  # have digests too.
  case $code in
    0 | 1 | 2) ;;
    *) echo "digests: $1: $2 ended with $code" >&2; return 1 ;;
  esac
  echo "$2 $(grep -o '"digest":"[0-9a-f]*"\|"seed":[0-9]*' <<<"$run" | paste -sd' ')"
}
export -f digests_of
export seeds

reference=
for preset in "${presets[@]}"; do
  ./dev build "$preset" raftsim || exit 70
  digests=$(printf '%s\n' "${scenarios[@]}" |
    xargs -P "$(nproc)" -I{} bash -c 'digests_of "$0" "$1"' "$preset" {} | sort)
  count=$(grep -o '"digest"' <<<"$digests" | wc -l)
  [ "$count" -ge ${#scenarios[@]} ] || { echo "digests: $preset printed only $count" >&2; exit 1; }
  reference=${reference:-$digests}
  if [ "$digests" = "$reference" ]; then echo "$preset: $count digests, all equal"
  else echo "$preset differs from ${presets[0]}:" >&2; diff <(echo "$reference") <(echo "$digests") >&2; exit 3; fi
done
