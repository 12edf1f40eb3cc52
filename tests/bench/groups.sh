#!/usr/bin/env bash
# Measures the gain of several groups on this machine: lock-unlock pairs per second with one group and with eight, in
# alternation. It then measures the change from one to eight groups under load, with the longest latency of a pair, and
# the time of a command under two names: in one group, in two groups, and the same two again.
#
#   tests/bench/groups.sh [ROUNDS]    five rounds of SECS=3 seconds each; CLIENTS="64 256"; PARTS="speed change names"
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
      load one "$clients" 1 >>"$directory/one.$clients"
      load eight "$clients" 8 >>"$directory/eight.$clients"
    done
    figure() { jq -r "$2" "$directory/$1.$clients" | median; }
    awk -v what="$1" -v c="$clients" -v e="$(figure one .per_s)" -v f="$(figure eight .per_s)" \
      -v ec="$(figure one .srv_cpu_us_per_op)" -v fc="$(figure eight .srv_cpu_us_per_op)" \
      'BEGIN { printf "%-34s %7d %8.0f %8.0f %6.2f   %.0f %.0f\n", what, c, e, f, f / e, ec, fc }'
    rm "$directory"/{one,eight}."$clients"
  done
  for way in one eight; do down "$way"; done
}

speed() {
  printf '%-34s %7s %8s %8s %6s   %s\n' '' clients one/s eight/s '' 'servers, µs a pair'
  compare 'three servers' 3 1 all
  compare 'five servers, groups on three' 5 1 3
  compare 'one server, four loops' 1 4 all
}

change() {
  up changed 3 1
  in_cluster changed --output result bench --clients 64 --warmup 1s --secs 8s --workload uncontended \
    >"$directory/change" &
  sleep 3
  in_cluster changed -q groups spread 8
  wait $!
  result_field '"the change under load: \(.n) pairs, \(.failed) failed, \(.unknown) unknown, " +
    "the longest took \(.pair_max_us / 1000 | round) ms"' <"$directory/change"
  down changed
}

# timed FILE NAMES: records the microseconds of one command under these names.
timed() {
  local from=${EPOCHREALTIME/[.,]/}
  in_cluster two -q run "$2" -- true
  echo $((${EPOCHREALTIME/[.,]/} - from)) >>"$directory/$1"
}

names() {
  local round way
  up two 3 1
  add_groups two 1 all
  in_cluster two -q groups move b/ 1
  for ((round = 0; round < 8 * rounds; ++round)); do
    timed together "a/$round,a/other$round"
    timed apart "a/$round,b/$round"
    timed again "a/$round,b/$round"
  done
  for way in together apart again; do
    median <"$directory/$way" | awk -v way="$way" '{ printf "two names, %s: %.1f ms\n", way, $1 / 1000 }'
  done
  down two
}

for part in ${PARTS:-speed change names}; do "$part"; done
