#!/usr/bin/env bash
# Replaces three servers of a released lockd one by one, under load, with the lockd on PATH. Checks that no acknowledged
# operation is lost, and measures the longest gap between grants. Plain restarts serve as the baseline.
#
#   tests/cluster/upgrade.sh RELEASED [TRIALS [GROUPS]]
#
# RELEASED is the older lockd, with its lockctl beside it. There are 5 trials of each kind, and the names of the load
# are spread over GROUPS groups (1). lockd, lockctl and raftsim are on PATH.
#
# Exit status: 0 nothing was lost, 1 something was lost or the cluster did not reach the feature level of the new lockd,
# 2 a history was undecided.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
. "$root/tests/lib/histories.sh"

released=${1:-} trials=${2:-5} groups=${3:-1}
[ -x "$released" ] || die 64 "give the lockd of the release to begin with, not '$released'"
[[ $trials =~ ^[1-9][0-9]*$ ]] || die 64 "'$trials' is no number of trials"
[[ $groups =~ ^[1-8]$ ]] || die 64 "the eight names of the load make 1 to 8 groups, not '$groups'"
released=$(readlink -f "$released")
older_lockctl=$(dirname "$released")/lockctl
[ -x "$older_lockctl" ] || die 64 "$older_lockctl is missing"
require upgrade lockd lockctl raftsim jq
newer=$(readlink -f "$(type -P lockd)")
set_up
cd "$directory"
choose_ports "${UPGRADE_PORT:-}"

# A cluster that has never had another version shows which level the new lockd supports.
start_lockd 0 "$newer" --members "$(address 0)"
newest_level=$(lockctl --endpoints "$(address 0)" --output json members | jq -se '.[0].newest_level | numbers')
stop server0

members=$(address 0 1 2)
export LOCKD_ENDPOINTS=$members
# FILTER: succeeds if the cluster is healthy and FILTER is true for each server.
all_report() { lockctl --output json health | json_is "length == 3 and all($1)"; }
until_whole() { eventually 10 all_report '.reachable and (.role == "leader" or .role == "follower")'; }
load_uses_all_names() { "$older_lockctl" --output json ls bench/ | json_is 'length >= 8'; }

violations=0 undecided=0
violation() { printf '%s\n' "$1"; violations=$((violations + $(wc -l <<<"$1"))); }
# NAME FROM TO HOW LOCKCTL: the second server ends by HOW, which is `stop` or `crash`. LOCKCTL generates the load.
trial() {
  local name=$1 from=$2 to=$3 how=$4 client=$5 place began code=0 judged faults gap counts levels per_name=()
  rm -rf data? history ./*.log
  for place in 0 1 2; do start_lockd $place "$from" --members "$members"; done
  until_whole
  start load "$client" -q bench --workload mixed --clients 8 --warmup 0s --secs 9 --history history
  eventually 10 load_uses_all_names
  if [ "$groups" != 1 ]; then
    "$older_lockctl" -q groups spread "$groups"
    per_name=(--groups)
  fi
  began=$(uptime_ns)
  for place in 0 1 2; do
    if [ $place = 1 ]; then "$how" server$place; else stop server$place; fi || die 1 "server$place has failed"
    start_lockd $place "$to" --members "$members"
    until_whole
  done
  is_running load || violation "the load ended before the last server was replaced"
  wait "${pids[load]}" || violation "$(tail -n 1 load.log)"
  [ "$name" = restart ] || eventually 10 all_report ".level == $newest_level" ||
    violation "the cluster has not reached level $newest_level"
  judged=$(raftsim check "${per_name[@]}" history 2>&1) || code=$?
  [ $code != 2 ] || undecided=$((undecided + 1))
  [ $code = 0 ] || [ $code = 2 ] || violations=$((violations + 1))
  [ $code = 0 ] || printf '%s\n' "$judged"
  grants history >grants
  last_writes history >writes
  faults=$([ "$groups" != 1 ] || token_faults grants; lost_writes writes)
  [ -z "$faults" ] || violation "$faults"
  gap=$(longest_gap history "$began" 8 | tee -a "gaps.$name")
  counts=$(count_outcomes history)
  levels=$(lockctl --output json health | jq -rs 'map(.level) | unique | join(",")')
  printf '%-28s %5d ms without a grant, %6d acknowledged, level %s\n' "$name" "$gap" "${counts% *}" "$levels"
  stop server{0,1,2} || die 1 "a server has failed"
}

for ((i = 0; i < trials; ++i)); do
  trial restart "$released" "$released" stop lockctl
  trial upgrade "$released" "$newer" stop lockctl
  trial upgrade-older-client "$released" "$newer" stop "$older_lockctl"
  trial upgrade-with-kill "$released" "$newer" crash lockctl
done
printf '\nlongest gap in grants, median of %d:\n' "$trials"
for name in restart upgrade upgrade-older-client upgrade-with-kill; do
  printf '  %-20s %s ms\n' "$name" "$(median <"gaps.$name")"
done
printf 'undecided histories %d, violations %d\n' "$undecided" "$violations"
[ "$violations" = 0 ] || exit 1
[ "$undecided" = 0 ] || exit 2
