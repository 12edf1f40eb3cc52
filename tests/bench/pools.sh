#!/usr/bin/env bash
# Measures the fairness of a contended pool: 24 scripts take any of four names and 8 request the first by name, each
# repeatedly for 100 ms. The same scripts then run with flock(1), which has to try one file after the other.
#
# usage: tests/bench/pools.sh [SECONDS]    lockctl and lockd are in PATH. Each row gives waits in milliseconds.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
seconds=${1:-30}
require 'bench pools' lockd lockctl flock
set_up
cd "$directory"
export directory

held='echo "$kind $asked $EPOCHREALTIME $name" >>"$directory/$how"; sleep 0.1'
by_lockctl() { # NAMES
  local asked=$EPOCHREALTIME
  kind=$kind asked=$asked how=lockctl lockctl run --any "$1" -- bash -c 'name=$LOCKD_LOCK; '"$held"
}
by_flock() { # NAMES
  local asked=$EPOCHREALTIME name
  while :; do
    for name in ${1//,/ }; do
      kind=$kind asked=$asked how=flock name=$name flock -n -E 99 "$name" bash -c "$held" && return
    done
    sleep 0.05
  done
}

crowd() { # FUNCTION
  local until=$((EPOCHSECONDS + seconds)) i scripts=()
  for ((i = 0; i < 32; i++)); do
    (
      kind=any wanted=g1,g2,g3,g4
      ((i < 24)) || kind=by-name wanted=g1
      while ((EPOCHSECONDS < until)); do "$1" "$wanted"; done
    ) &
    scripts+=($!)
  done
  for i in "${scripts[@]}"; do wait "$i"; done
}

lockctl -q dev up --dir . --servers 3 >/dev/null
crowd by_lockctl
crowd by_flock

printf '%-9s %-8s %6s %8s %8s %8s\n' with kind runs median 99% longest
for how in lockctl flock; do
  for kind in any by-name; do
    awk -v kind=$kind '$1 == kind {printf "%.0f\n", ($3 - $2) * 1000}' "$how" | sort -n |
      awk -v kind=$kind -v how=$how '
      {wait[NR] = $1}
      END {printf "%-9s %-8s %6d %8d %8d %8d\n", how, kind, NR,
        wait[int((NR + 1) / 2)], wait[int(NR * 0.99 + 0.5)], wait[NR]}'
  done
done
