#!/usr/bin/env bash
# Measures the cost of a large state. Three clusters of three servers have no names, RECORDS=1000000 records and
# HOLDS=200000 held locks, and a tenth of each. Their pairs per second are measured in alternation.
#
#   tests/bench/growth.sh [ROUNDS]     five rounds of SECS=2 seconds each; CLIENTS="64 256"
source "$(dirname "$0")/clusters.sh"
PATH=$PATH:$root/build/release
require 'bench growth' records_bench
rounds=${1:-5}

printf '%-8s %10s %10s\n' state 'fill, s' 'peak MiB'
for way in empty:0 tenth:1 full:10; do
  up "${way%:*}" 3 1
  begun=$EPOCHREALTIME
  [ "${way#*:}" = 0 ] ||
    records_bench "$(endpoints "${way%:*}")" $((${RECORDS:-1000000} * ${way#*:} / 10)) \
      $((${HOLDS:-200000} * ${way#*:} / 10)) >/dev/null
  printf '%-8s %10.1f %10s\n' "${way%:*}" "$(awk "BEGIN { print $EPOCHREALTIME - $begun }")" "$(peak_mib "${way%:*}")"
done

printf '\n%-8s %9s %9s %9s\n' clients empty/s tenth/s full/s
for clients in ${CLIENTS:-64 256}; do
  for ((round = 0; round < rounds; ++round)); do
    for way in empty tenth full; do
      in_cluster $way --output result bench --clients "$clients" --secs "${SECS:-2}" |
        result_field .per_s >>"$directory/$way.$clients"
    done
  done
  printf '%-8s %9.0f %9.0f %9.0f\n' "$clients" "$(median <"$directory/empty.$clients")" \
    "$(median <"$directory/tenth.$clients")" "$(median <"$directory/full.$clients")"
done
