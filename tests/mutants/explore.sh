#!/usr/bin/env bash
# Builds each mutant of explore.txt into a private raftsim and runs `raftsim explore` within the mutant's `bounds`.
#   explore.sh [--budget SECONDS] [NAME…]    at most 120 s for each mutant by default
#   explore.sh --check                       check the list against the sources and stop
# build/release/raftsim must be up to date.
# Exit status: 0 every mutant within reach was killed, and no equivalent one; 1 otherwise; 64 usage; 65 the list is
# wrong; 70 build/release is not built.
set -euo pipefail
# shellcheck source=tests/mutants/mutant.sh
source "$(dirname "$0")/mutant.sh"

budget=120 check=no
chosen=()
while [ $# != 0 ]; do
  case $1 in
    --budget) [[ ${2:-} =~ ^[0-9]+$ ]] || die 64 "--budget takes seconds, not '${2:-}'"; budget=$2; shift ;;
    --check) check=yes ;;
    -*) die 64 "unknown option $1" ;;
    *) chosen+=("$1") ;;
  esac
  shift
done
read_list "$root/tests/mutants/explore.txt"
check_list equivalent beyond
check_names "${chosen[@]}"
[ "$check" = no ] || exit 0
[ ${#chosen[@]} != 0 ] || chosen=("${mutants[@]}")
need_program raftsim
make_work_folder

failures=0
for name in "${chosen[@]}"; do
  status=0
  read -ra options <<<"${bounds[$name]}"
  if build_mutant "$name" raftsim "$work" >"$work/output" 2>&1; then
    "$work/program" explore "${options[@]}" --budget "${budget}s" >"$work/output" 2>&1 || status=$?
  else
    head -n 30 "$work/output" >&2
    status=unbuilt
  fi
  rm -r "$work/overlay"
  case ${kind[$name]}.$status in
    *.unbuilt) result=BUILD-FAILED ;;
    equivalent.1) result=FALSE-ALARM ;;
    equivalent.[02]) result=equivalent ;;
    beyond.[02]) result=beyond ;;
    *.1) result=killed ;;
    *) result=SURVIVED ;;
  esac
  [[ $result =~ ^(killed|equivalent|beyond)$ ]] || failures=$((failures + 1))
  printf '%-12s %-44s %-13s %s\n' "$result" "$name" "$(grep -oE '^[0-9.]+[kMG]? states' "$work/output")" \
    "$(grep -E '^(violation after|inconclusive|raftsim:|the whole)' "$work/output" | cut -c1-70)"
done
echo "${#chosen[@]} mutants, $failures with an unexpected result"
[ "$failures" = 0 ]
