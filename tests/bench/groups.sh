#!/usr/bin/env bash
# What several groups gain on this machine: pairs of lock and unlock a second where names live in one group, by turns with
# eight. Then the change from one to eight under load, with the longest that a client had to wait for a pair.
#
#   tests/bench/groups.sh [ROUNDS]     five rounds of SECS=3 seconds each way; CLIENTS="64 256"
set -euo pipefail
. "$(dirname "$0")/clusters.sh"
rounds=${1:-5}

# compare WHAT SERVERS LOOPS REPLICAS
compare() {
  local clients round way
  up one "$2" 1
  up eight "$2" "$3"
  add_groups eight 8 "$4"
  for clients in ${CLIENTS:-64 256}; do
    for ((round = 0; round < rounds; ++round)); do
      load one "$clients" 1 >>"$folder/one.$clients"
      load eight "$clients" 8 >>"$folder/eight.$clients"
    done
    figure() { jq -r "$2" "$folder/$1.$clients" | median; }
    awk -v what="$1" -v c="$clients" -v e="$(figure one .per_s)" -v f="$(figure eight .per_s)" \
      -v ec="$(figure one .srv_cpu_us_per_op)" -v fc="$(figure eight .srv_cpu_us_per_op)" \
      'BEGIN { printf "%-34s %7d %8.0f %8.0f %6.2f   %.0f %.0f\n", what, c, e, f, f / e, ec, fc }'
    rm "$folder"/{one,eight}."$clients"
  done
  for way in one eight; do down "$way"; done
}

printf '%-34s %7s %8s %8s %6s   %s\n' '' clients one/s eight/s '' 'servers, µs a pair'
compare 'three servers' 3 1 all
compare 'five servers, groups on three' 5 1 3
compare 'one server, four loops' 1 4 all

up changed 3 1
in_cluster changed --output result bench --clients 64 --warmup 1s --secs 8s --workload uncontended >"$folder/change" &
sleep 3
in_cluster changed -q groups spread 8
wait $!
sed 's/^RESULT //' "$folder/change" |
  jq -r '"the change under load: \(.n) pairs, \(.failed) failed, \(.unknown) unknown, the longest took \(.pair_max_us / 1000 | round) ms"'
