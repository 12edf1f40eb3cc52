#!/usr/bin/env bash
# Mutation testing: builds each mutant of mutants.txt into a private program and runs seeds until a check fails.
#
#   hunt.sh [OPTION…] [NAME…]    the named mutants, or all
#
#   --sample [SEED]   one mutant from each folder, drawn by SEED (default: the hash of HEAD)
#   --budget N        seeds for each scenario (default: 1000, and 100 for an equivalent mutant)
#   --full            1000 seeds for equivalent mutants, too
#   --only SCENARIO   run only this scenario, also for a mutant that has a `test`; may be repeated
#   --blind FILE      take the mutants from FILE, and ignore their `first` scenarios
#   --jobs N          mutants at a time (default: 2)
#   --fresh           do not reuse the results of earlier runs
#   --list            print the names of the chosen mutants and stop
#   --check           check the list against the sources and stop
#
# build/release must be up to date; `./dev mutants` builds it first.
# Exit status: 0 every mutant was killed, except the equivalent ones, which survived; 1 otherwise; 64 usage;
# 65 the list is wrong; 70 build/release is not built.
set -euo pipefail
# shellcheck source=tests/mutants/mutant.sh
source "$(dirname "$0")/mutant.sh"

# These scenarios mix all faults and workloads.
general=(everything calm-after-faults nested-runs)
list=$root/tests/mutants/mutants.txt
budget=1000 equivalent_budget=100 jobs=2
sample='' blind='' fresh='' action=hunt
chosen=() only=()

need_number() { [[ $2 =~ ^[1-9][0-9]{0,8}$ ]] || die 64 "$1 takes a whole number from 1 to 999999999, not '$2'"; }

read_options() {
  while [ $# != 0 ]; do
    case $1 in
      --sample)
        if [[ ${2:--} != -* ]]; then sample=$2; shift
        else sample=$(git -C "$root" rev-parse HEAD 2>/dev/null) || die 64 'there is no commit: use --sample SEED'; fi ;;
      --budget) need_number "$1" "${2:-}"; budget=$2 equivalent_budget=$2; shift ;;
      --full) equivalent_budget=$budget ;;
      --only)
        [ -f "$root/scenarios/${2:-}.json" ] || die 64 "--only takes the name of a scenario, not '${2:-}'"
        only+=("$2"); shift ;;
      --blind)
        [ -f "${2:-}" ] || die 64 "--blind takes a list of mutants, not '${2:-}'"
        list=$2 blind=yes; shift ;;
      --jobs) need_number "$1" "${2:-}"; jobs=$2; shift ;;
      --fresh) fresh=yes ;;
      --list | --check) action=${1#--} ;;
      -h | --help) sed -n '2,/^set /s/^# \?//p' "$0"; exit ;;
      --short) die 64 '--short has been replaced by --sample' ;;
      -*) die 64 "unknown option $1; see --help" ;;
      *) [[ " ${chosen[*]} " == *" $1 "* ]] || chosen+=("$1") ;;
    esac
    shift
  done
  [[ -z $sample || ${#chosen[@]} == 0 ]] || die 64 'give either --sample or names of mutants'
}

# Prints one mutant of each folder. A mutant in a header is left out because it costs many units.
draw_sample() {
  local name folder hash
  local -a names
  local -A candidates
  for name in "${mutants[@]}"; do
    folder=$(cut -d / -f 1,2 <<<"${file[$name]}")
    candidates[$folder]+=''
    [[ -n ${kind[$name]} || ${file[$name]} != *.cpp ]] || candidates[$folder]+=" $name"
  done
  for folder in $(printf '%s\n' "${!candidates[@]}" | sort); do
    read -ra names <<<"${candidates[$folder]}"
    [ ${#names[@]} != 0 ] || die 65 "$folder needs a mutant for the sample: one in a .cpp file, without a kind"
    hash=$(sha256sum <<<"$sample $folder")
    echo "${names[16#${hash:0:8} % ${#names[@]}]}"
  done
}

is_tested() { [[ -n ${test[$1]} && ${#only[@]} == 0 ]]; }

# A mutant of a checker hides violations, so only the checker's own tests can kill it.
program_of() {
  if is_tested "$1"; then echo "tests/test_${test[$1]%% *}"; return; fi
  case ${file[$1]} in
    sim/check/* | sim/invariants/*) echo tests/test_sim_check ;;
    *) echo raftsim ;;
  esac
}
budget_of() { if [ "${kind[$1]}" = equivalent ]; then echo "$equivalent_budget"; else echo "$budget"; fi; }

# Prints "SCENARIO FIRST_SEED LAST_SEED" until each scenario has had SEEDS. The scenarios take turns. Batches start
# small, because raftsim finishes a batch even after a violation.
batches() { # SEEDS SCENARIO…
  local seeds=$1 from=1 to scenario
  shift
  for (( ; from <= seeds; from = to + 1)); do
    to=$((from + (from < 100 ? from / 2 : 49)))
    to=$((to < seeds ? to : seeds))
    for scenario; do echo "$scenario $from $to"; done
  done
}

# Prints all batches of a mutant in the order in which they run.
plan_of() { # NAME
  local seeds scenario
  local -a own=() common=() others=()
  seeds=$(budget_of "$1")
  if is_tested "$1"; then echo "test:${test[$1]#* } 1 1"; return; fi
  if [ "$(program_of "$1")" != raftsim ]; then
    seq $(((seeds + 19) / 20)) | sed 's/.*/tests & &/'
    return
  fi
  if [ ${#only[@]} != 0 ]; then batches "$seeds" "${only[@]}"; return; fi
  [ -n "$blind" ] || read -ra own <<<"${first[$1]}"
  for scenario in "$root"/scenarios/*.json; do
    scenario=${scenario##*/} scenario=${scenario%.json}
    if [[ " ${own[*]} " == *" $scenario "* ]]; then continue
    elif [[ " ${general[*]} " == *" $scenario "* ]]; then common+=("$scenario")
    else others+=("$scenario"); fi
  done
  batches "$seeds" "${own[@]}"
  batches "$seeds" "${common[@]}"
  [ -n "$sample" ] || batches $(((seeds + 19) / 20)) "${others[@]}"
}

# Fails if a check fails or the program crashes. An inconclusive run (2) passes: a few seeds seldom reach all that a
# scenario requires.
run_batch() ( # PROGRAM SCENARIO FIRST_SEED LAST_SEED
  # A mutant may loop or allocate without end. A batch that ends needs a small fraction of these limits.
  ulimit -S -c 0 -t 600 -v $((8 << 20)) || :
  if [ "$2" = tests ]; then
    LOCKD_FUZZ_SEED=$3 LOCKD_FUZZ_CASES=2000 "$1" --gtest_brief=1 --gtest_fail_fast
  elif [[ $2 == test:* ]]; then
    "$1" --gtest_brief=1 --gtest_filter="${2#test:}"
  else
    "$1" run "$root/scenarios/$2.json" --seeds "$3..$4" --jobs 1 || [ $? = 2 ]
  fi
) </dev/null

# Prints "killed" or "survived", the number of seeds that ran, and what killed the mutant.
run_plan() { # NAME FOLDER
  local scenario from to seeds=0 finding
  while read -r scenario from to; do
    seeds=$((seeds + to - from + 1))
    if run_batch "$2/program" "$scenario" "$from" "$to" >"$2/output" 2>&1; then continue; fi
    if ! run_batch "$build/$(program_of "$1")" "$scenario" "$from" "$to" >/dev/null 2>&1; then
      echo "hunt.sh: $scenario fails without a mutant in seeds $from..$to, which therefore do not count" >&2
      continue
    fi
    finding=$(grep -m1 -oE 'seed [0-9]+ violates .*|not deterministic.*|FAILED  \] [^ ,]+' "$2/output") ||
      finding="seeds $from..$to fail"
    finding=${finding#FAILED  ] }
    echo "killed $seeds ${scenario%%:*}: ${finding:0:100}"
    return
  done <"$2/plan"
  echo "survived $seeds"
}

# Prints one line about the mutant and adds it to $work/report.
hunt() { # NAME
  local name=$1 folder=$work/$1 program saved result seeds finding
  program=$(program_of "$name")
  mkdir "$folder"
  plan_of "$name" >"$folder/plan"
  saved=$(cat - "$folder/plan" <<<"${digest[$program]} ${file[$name]} ${line[$name]} ${becomes[$name]}" | sha256sum)
  saved=$root/build/mutants/results/${saved:0:32}
  if [[ -z $fresh && -f $saved ]]; then
    read -r result seeds finding <"$saved"
  elif build_mutant "$name" "$program" "$folder" >"$folder/log" 2>&1; then
    run_plan "$name" "$folder" >"$folder/result"
    read -r result seeds finding <"$folder/result"
    mv "$folder/result" "$saved"
  else
    head -n 30 "$folder/log" >&2
    result=unbuilt seeds=0 finding=''
  fi
  rm -r "$folder"
  case ${kind[$name]}.$result in
    equivalent.killed) result=FALSE-ALARM ;;
    equivalent.survived) result=equivalent ;;
    *.survived) result=SURVIVED ;;
    *.unbuilt) result=BUILD-FAILED ;;
  esac
  printf '%-12s %-52s %5d seeds  %s\n' "$result" "$name" "$seeds" "$finding" | tee -a "$work/report"
}

read_options "$@"
read_list "$list"
check_list equivalent slow
check_names "${chosen[@]}"
if [ -n "$sample" ]; then
  drawn=$(draw_sample)
  mapfile -t chosen <<<"$drawn"
fi
[ ${#chosen[@]} != 0 ] || chosen=("${mutants[@]}")
case $action in
  check) exit ;;
  list) printf '%s\n' "${chosen[@]}"; exit ;;
esac

# A saved result is valid for as long as the program, the scenarios and these scripts stay the same.
declare -A digest
for program in $(for name in "${chosen[@]}"; do program_of "$name"; done | sort -u); do
  need_program "$program"
  digest[$program]=$(cat "$build/$program" "$root"/scenarios/*.json "$root"/tests/mutants/*.sh | cksum)
done
make_work_folder
mkdir -p "$root/build/mutants/results"
touch "$work/report"
[ -z "$sample" ] || echo "hunt.sh --sample $sample: ${chosen[*]}"

set -m # Each job gets a process group, so that an interrupt can end its compiler and its simulator.
for name in "${chosen[@]}"; do
  while [ "$(jobs -pr | wc -l)" -ge "$jobs" ]; do wait -n || :; done
  hunt "$name" &
done
wait

count() { grep -c "^$1 " "$work/report" || :; }
echo "${#chosen[@]} mutants: $(count killed) killed, $(count SURVIVED) survived, $(count equivalent) equivalent," \
  "$(count FALSE-ALARM) false alarms, $(count BUILD-FAILED) failed to build"
[ $(($(count killed) + $(count equivalent))) = ${#chosen[@]} ]
