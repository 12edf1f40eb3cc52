#!/usr/bin/env bash
# Kills the leader repeatedly under load with SIGKILL, and checks that no acknowledged operation is lost.
#
#   tests/kill_leader.sh [TRIALS]      20 by default; lockd, lockctl and raftsim on PATH
#
# Exit status: 0 nothing was lost, 1 something was lost, 2 a history was undecided.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/lib/cluster.sh"
. "$root/tests/lib/histories.sh"

trials=${1:-20}
[[ $trials =~ ^[1-9][0-9]*$ ]] || { echo "kill_leader: '$trials' is no number of trials" >&2; exit 64; }
require kill lockd lockctl raftsim jq
set_up
folder=$directory
cd "$folder"

say() { printf '%s\n' "$*"; }
lockctl -q dev up --dir . --servers 5 >/dev/null
violations=0 undecided=0
for ((trial = 1; trial <= trials; ++trial)); do
  history=$folder/history.$trial
  lockctl -q bench --workload mixed --clients 16 --warmup 0s --secs 4 --history "$history" --output json \
    >"$folder/load" 2>&1 &
  load=$!
  sleep 1.5
  killed=$(uptime_ns)
  leader=$(lockctl dev kill leader 2>&1) || { say "trial $trial: no leader to kill: $leader"; violations=$((violations + 1)); }
  load_code=0
  wait "$load" || load_code=$?
  lockctl -q dev up >/dev/null
  [ $load_code = 0 ] || { say "trial $trial: the load ended with $load_code: $(tail -n 1 "$folder/load")"; violations=$((violations + 1)); }

  code=0
  judged=$(raftsim check "$history" 2>&1) || code=$?
  case $code in
    0) verdict=linearizable ;;
    2) verdict=UNDECIDED; undecided=$((undecided + 1)); say "$judged" ;;
    *) verdict=VIOLATION; violations=$((violations + 1)); say "$judged" ;;
  esac
  if [ $code != 0 ]; then
    kept=$folder.history.$trial
    cp "$history" "$kept"
    say "the history is kept in $kept"
  fi
  grants "$history" >"$folder/grants.$trial"
  last_writes "$history" >>"$folder/writes"
  gap=$(longest_gap "$history" "$killed" 3)
  counts=$(count_outcomes "$history")
  read -r acknowledged unknown <<<"$counts"
  echo "$gap" >>"$folder/gaps"
  echo "$acknowledged $unknown" >>"$folder/counts"
  printf 'trial %2d: killed server %s, %5d ms without a grant, %6d operations acknowledged, %2d of unknown outcome, %s\n' \
    "$trial" "$(sed -n 's/.*to server \([0-9]*\).*/\1/p' <<<"$leader")" "$gap" "$acknowledged" "$unknown" "$verdict"
done

faults=$(token_faults "$folder"/grants.*)
[ -z "$faults" ] || { say "$faults"; violations=$((violations + $(wc -l <<<"$faults"))); }

records=$(wc -l <"$folder/writes")
lost_lines=$(lost_writes "$folder/writes")
lost=0
[ -z "$lost_lines" ] || { say "$lost_lines"; lost=$(wc -l <<<"$lost_lines"); }
violations=$((violations + lost))

say
say "$trials leaders killed under load:"
awk '{ a += $1; u += $2 } END { printf "  acknowledged operations  %d\n  unknown outcomes         %d\n", a, u }' "$folder/counts"
say "  grants                   $(cat "$folder"/grants.* | wc -l), each with a token of its own, in order: $([ -z "$faults" ] && echo yes || echo NO)"
say "  final statuses           $((records - lost)) of $records as acknowledged"
say "  longest gap in grants    median $(median <"$folder/gaps") ms, maximum $(sort -n "$folder/gaps" | tail -n 1) ms"
say "  undecided histories      $undecided"
say "  violations               $violations"
[ "$violations" = 0 ] || exit 1
[ "$undecided" = 0 ] || exit 2
