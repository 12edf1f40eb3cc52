#!/usr/bin/env bash
# Replaces three servers of a released lockd one by one, under load, with the lockd on PATH. Checks that no acknowledged
# operation is lost, and measures the longest gap between grants. Plain restarts serve as the baseline.
#
#   tests/cluster/upgrade.sh RELEASED [TRIALS [GROUPS]]
#
# RELEASED is the older lockd, with its lockctl beside it. There are 5 trials of each kind, and the names of the load
# are spread over GROUPS groups (1). lockd, lockctl and raftsim are on PATH.
#
# Exit status: 0 nothing was lost, 1 something was lost, 2 a history was undecided.
set -euo pipefail
export LOCKCTL_CONFIG=none
. "$(dirname "$(readlink -f "$0")")/../lib/histories.sh"

released=${1:-} trials=${2:-5} groups=${3:-1}
[ -x "$released" ] || { echo "upgrade: give the lockd of the release to begin with, not '$released'" >&2; exit 64; }
[[ $trials =~ ^[1-9][0-9]*$ ]] || { echo "upgrade: '$trials' is no number of trials" >&2; exit 64; }
[[ $groups =~ ^[1-8]$ ]] || { echo "upgrade: the eight names of the load make 1 to 8 groups, not '$groups'" >&2; exit 64; }
released=$(readlink -f "$released")
older_lockctl=$(dirname "$released")/lockctl
[ -x "$older_lockctl" ] || { echo "upgrade: $older_lockctl is missing" >&2; exit 64; }
newer=$(command -v lockd) || { echo "upgrade: lockd is not on PATH; run ./dev upgrade" >&2; exit 69; }
folder=$(mktemp -d "${TMPDIR:-/tmp}/upgrade.XXXXXX")
port=${UPGRADE_PORT:-7411}
members=127.0.0.1:$port,127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2))
export LOCKD_ENDPOINTS=$members
pids=(0 0 0) load=

stop_all() {
  local pid
  for pid in "${pids[@]}" $load; do
    [ "$pid" = 0 ] || kill "$pid" 2>/dev/null || :
  done
  wait 2>/dev/null || :
  pids=(0 0 0) load=
}
trap 'stop_all; rm -rf "$folder"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# PLACE PROGRAM
start() {
  "$2" --data "$folder/server$1" --listen "127.0.0.1:$((port + $1))" --bootstrap "$members" 2>>"$folder/server$1.log" &
  pids[$1]=$!
}
# PLACE SIGNAL
stop() {
  kill "-$2" "${pids[$1]}"
  wait "${pids[$1]}" 2>/dev/null || :
  pids[$1]=0
}
# Succeeds if every server replies as a leader or follower.
is_whole() { [ "$(lockctl --output json health 2>/dev/null | grep -c '"reachable": *true.*"role": *"\(leader\|follower\)"')" = 3 ]; }
until_whole() {
  local tries
  for ((tries = 0; tries < 200; ++tries)); do
    if is_whole && lockctl -q health >/dev/null 2>&1; then return 0; fi
    sleep 0.05
  done
  printf 'upgrade: the servers are not whole after 10 s\n' >&2
  return 1
}

violations=0 undecided=0
# NAME FROM TO SIGNAL LOCKCTL: the second server is stopped by SIGNAL and the others by TERM. LOCKCTL generates the
# load.
trial() {
  local name=$1 from=$2 to=$3 signal=$4 client=$5 place began code=0 judged lost per_name=()
  rm -rf "$folder"/server*
  for place in 0 1 2; do start $place "$from"; done
  until_whole
  "$client" -q bench --workload mixed --clients 8 --warmup 0s --secs 9 --history "$folder/history" >"$folder/load" 2>&1 &
  load=$!
  sleep 1
  if [ "$groups" != 1 ]; then
    "$older_lockctl" -q groups spread "$groups"
    per_name=(--groups)
  fi
  began=$(uptime_ns)
  for place in 0 1 2; do
    if [ $place = 1 ]; then stop $place "$signal"; else stop $place TERM; fi
    start $place "$to"
    until_whole
  done
  wait "$load" || { violations=$((violations + 1)); tail -n 1 "$folder/load"; }
  load=
  judged=$(raftsim check "${per_name[@]}" "$folder/history" 2>&1) || code=$?
  [ $code != 2 ] || undecided=$((undecided + 1))
  [ $code = 0 ] || [ $code = 2 ] || violations=$((violations + 1))
  [ $code = 0 ] || printf '%s\n' "$judged"
  grants "$folder/history" >"$folder/grants"
  lost=$([ "$groups" != 1 ] || token_faults "$folder/grants"; last_writes "$folder/history" >"$folder/writes"; lost_writes "$folder/writes")
  [ -z "$lost" ] || { printf '%s\n' "$lost"; violations=$((violations + $(wc -l <<<"$lost"))); }
  longest_gap "$folder/history" "$began" 8 | tee -a "$folder/gaps.$name" >"$folder/gap"
  printf '%-28s %5d ms without a grant, %6d acknowledged, level %s\n' "$name" "$(cat "$folder/gap")" \
    "$(grep -c '"ret"' "$folder/history" || :)" "$(lockctl --output json health | sed -n 's/.*"level": *\([0-9]*\).*/\1/p' | sort -u | paste -sd,)"
  stop_all
}

for ((i = 0; i < trials; ++i)); do
  trial restart "$released" "$released" TERM lockctl
  trial upgrade "$released" "$newer" TERM lockctl
  trial upgrade-older-client "$released" "$newer" TERM "$older_lockctl"
  trial upgrade-with-kill "$released" "$newer" KILL lockctl
done
printf '\nlongest gap in grants, median of %d:\n' "$trials"
for name in restart upgrade upgrade-older-client upgrade-with-kill; do
  printf '  %-20s %s ms\n' "$name" "$(median <"$folder/gaps.$name")"
done
printf 'undecided histories %d, violations %d\n' "$undecided" "$violations"
[ "$violations" = 0 ] || exit 1
[ "$undecided" = 0 ] || exit 2
