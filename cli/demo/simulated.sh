#!/usr/bin/env bash
# simulated.sh: runs the scenario of demo.sh in the simulator and suggests next commands. Expects lockctl and raftsim in
# PATH.
set -euo pipefail
scenarios=$(cd "$(dirname "$0")/../../scenarios" && pwd)
bold=$(tput bold 2>/dev/null || true) plain=$(tput sgr0 2>/dev/null || true)
[ -t 1 ] || bold='' plain=''
headline() { printf '\n%s%s%s\n' "$bold" "$*" "$plain"; }

headline "The same scenario in the simulator, with 20 seeds and more faults"
raftsim run "$scenarios/upload-coordination.json" --seeds 1..20

headline "Next steps"
cat <<TEXT
  export PATH=$(dirname "$(command -v lockctl)"):\$PATH
  lockctl dev up                             # start a local cluster in this directory
  lockctl run build -- make                  # run a command on one machine at a time
  lockctl once nightly -- ./job.sh           # run a job once and share its result
  lockctl dev kill leader; lockctl health    # test failover
  lockctl dev down                           # stop and delete the cluster
  raftsim run scenarios/leader-crash.json    # inject faults in the simulator
TEXT
