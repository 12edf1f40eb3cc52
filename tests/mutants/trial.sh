#!/usr/bin/env bash
# Measures how many unknown bugs the simulator finds. Each mutant gets the same seeds, which take about 60
# CPU-seconds.
#
#   trial.sh FILE [NAME…]    the named mutants of FILE, or all; build/release must be up to date
#
# Exit status: 0 the trial ran, whatever it found; 65 the list is wrong; 70 a program is not built.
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

[ $# != 0 ] || set -- "${mutants[@]}"
for name; do
  build_mutant "$name" raftsim "$work/$name" || die 70 "$name does not build"
  status=0
  (
    ulimit -S -c 0 -t 120 -v $((8 << 20))
    cd "$root/scenarios"
    for seeds in 1..2 3..8; do
      "$work/$name/program" run "${scenarios[@]/%/.json}" --with chaos,swarm --swarm --no-expect --seeds $seeds --jobs 1 ||
        { status=$?; [ $status = 2 ] || exit $status; }
    done
  ) >"$work/output" 2>&1 </dev/null || status=$?
  if [ $status = 0 ]; then echo "missed $name"; else
    echo "found  $name: $(grep -m1 -oE 'seed [0-9]+ violates .{1,120}' "$work/output" || echo "exit status $status")"
  fi
  rm -r "${work:?}/$name"
done
