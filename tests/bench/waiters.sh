#!/usr/bin/env bash
# Measures how long many clients take to learn of one result. Each has a connection to a local cluster of three, and
# waits for a status, waits for a once, or watches the name.
#
#   tests/bench/waiters.sh     CLIENTS="1000 10000"; medians of ROUNDS=5
#
# Times count from sending the result. The memory is the sum of the servers' peaks over all three kinds.
source "$(dirname "$0")/clusters.sh"
require 'bench waiters' waiters_bench
ulimit -n "$(ulimit -Hn)"

printf '%-8s %8s %10s %10s %10s %10s\n' what clients 'first ms' 'middle ms' 'last ms' 'peak MiB'
for clients in ${CLIENTS:-1000 10000}; do
  up waiters 3 1
  waiters_bench "$(endpoints waiters)" "$clients" "${ROUNDS:-5}" >"$directory/rounds"
  for what in once status watch; do
    column() { awk -v w="$what" -v c="$1" '$1 == w {print $c}' "$directory/rounds" | median; }
    printf '%-8s %8s %10s %10s %10s %10s\n' "$what" "$clients" "$(column 3)" "$(column 4)" "$(column 5)" "$(peak_mib waiters)"
  done
  down waiters
done
