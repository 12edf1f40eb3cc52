#!/usr/bin/env bash
# simulated.sh: runs the scenario of demo.sh in the simulator and suggests next commands. Expects lockctl and raftsim in
# PATH.
set -euo pipefail
scenarios=$(cd "$(dirname "$0")/../../scenarios" && pwd)
bold=$(tput bold 2>/dev/null || true) plain=$(tput sgr0 2>/dev/null || true)
[ -t 1 ] || bold='' plain=''
headline() { printf '\n%s%s%s\n' "$bold" "$*" "$plain"; }

headline "The same story in the simulator, twenty times, with worse luck"
raftsim run "$scenarios/upload-coordination.json" --seeds 1..20

headline "What to type next"
cat <<TEXT
  export PATH=$(dirname "$(command -v lockctl)"):\$PATH
  lockctl dev up                             a cluster of your own, in this folder
  lockctl run build -- make                  a command that only one machine runs at a time
  lockctl once nightly -- ./job.sh           a job that runs once for all who ask
  lockctl dev kill leader; lockctl health    break it
  lockctl dev down
  raftsim run scenarios/leader-crash.json    or let the simulator break it
TEXT
