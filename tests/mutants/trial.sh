#!/usr/bin/env bash
# Measures how many unknown bugs the simulator finds. Each mutant gets the same seeds, which take about 60
# CPU-seconds.
#
#   trial.sh FILE [NAME…]    the named mutants of FILE, or all; build/release must be up to date
#
# Exit status: 0 the trial ran, whatever it found; 1 the unmodified program fails; 65 the list is wrong; 70 a program
# is not built.
set -euo pipefail
# shellcheck source=tests/mutants/mutant.sh
source "$(dirname "$0")/mutant.sh"

# Together they have nearly every workload.
scenarios=(invented-faults everything general-switched commands-under-locks cron-jobs command-lines lagging-survivors http
  access learner-reads redis-pauses)

[ -f "${1:-}" ] || die 64 'usage: trial.sh FILE [NAME…]'
read_list "$1"
shift
check_list
check_names "$@"
need_program raftsim
make_work_folder

# Prints the first violation or crash of PROGRAM, or nothing.
first_failure() { # PROGRAM
  local seeds
  (
    ulimit -S -c 0 -t 120 -v $((8 << 20))
    cd "$root/scenarios"
    for seeds in 1..2 3..8; do
      "$1" run "${scenarios[@]/%/.json}" --with chaos,swarm --swarm --no-expect --seeds $seeds --jobs 1 ||
        { status=$?; [ $status = 2 ] || exit $status; }
    done
  ) >"$work/output" 2>&1 </dev/null ||
    { status=$?; grep -m1 -oE 'seeds? [0-9].* violates? .{1,120}' "$work/output" || echo "exit status $status"; }
}

# A false alarm would count as the detection of every mutant.
failure=$(first_failure "$build/raftsim")
[ -z "$failure" ] || die 1 "the unmodified program fails: $failure"

[ $# != 0 ] || set -- "${mutants[@]}"
for name; do
  build_mutant "$name" raftsim "$work/$name" || die 70 "$name does not build"
  failure=$(first_failure "$work/$name/program")
  if [ -z "$failure" ]; then echo "missed $name"; else echo "found  $name: $failure"; fi
  rm -r "${work:?}/$name"
done
