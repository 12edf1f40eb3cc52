#!/usr/bin/env bash
# Runs the recipes of docs/scripts.md for a command on another host with a real sshd, and two jobs that share a master.
#
# Exit status: 0 passed, 1 failed, 69 a program is missing, 77 no right to create the namespaces.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
. "$root/tests/lib/sshd.sh"

require ssh lockd lockctl ssh sshd ssh-keygen flock
if [ "${1:-}" != inside ]; then
  [ "$(id -u)" = 0 ] || die 77 "skipped: sshd needs root"
  require_namespaces --net ip link set lo up
  rerun_isolated 120
fi
set_up "$2"
cd "$directory"
ip link set lo up
export LOCKD_ENDPOINTS
LOCKD_ENDPOINTS=$(lockctl -q dev up --dir . --servers 1)
start_sshd
# The first deployment runs until it is canceled, and then takes a second to stop.
cat >deploy.sh <<'SCRIPT'
#!/bin/bash
[ ! -e log ] || { echo second >>log; exit; }
trap 'trap "" HUP; sleep 1; echo stopped >>log; exit 1' HUP
echo first >log
while :; do sleep 0.1; done
SCRIPT
chmod +x deploy.sh

mapfile -t recipes < <(grep -E '^(ssh|lockctl run deploy -- ssh) -tt HOST' "$root/docs/scripts.md")
[ ${#recipes[@]} = 2 ] || die 1 "docs/scripts.md has ${#recipes[@]} recipes instead of 2"
for recipe in "${recipes[@]}"; do
  rm -f log
  start first bash -c "exec $recipe"
  eventually 20 grep -q first log
  kill "${pids[first]}"
  timeout 30 bash -c "$recipe" </dev/null >>second.log 2>&1 || die 1 "the next deployment failed: $recipe"
  [ "$(paste -sd' ' log)" = 'first stopped second' ] || die 1 "the order was '$(paste -sd' ' log)': $recipe"
  echo "ok      $recipe"
done

shared=(ssh -o ControlMaster=auto -o ControlPersist=5 -o "ControlPath=$PWD/master" HOST)
start locked lockctl run job -- sh -c '"$@" true; touch opened; until [ -e begun ]; do sleep 0.05; done' sh "${shared[@]}"
eventually 20 test -e opened
start other "${shared[@]}" "sh -c 'touch begun; until [ -e ended ]; do sleep 0.05; done'"
wait "${pids[locked]}"
touch ended
wait "${pids[other]}" || die 1 "the end of a job has cut the ssh session of another"
echo "ok      a shared master outlives the job that has started it"
