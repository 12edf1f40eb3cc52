#!/usr/bin/env bash
# Measures the CPU time that the C++ library needs per lock when one client acquires, holds and releases many at once.
#
#   tests/bench/library.sh     LOCKS="1000 10000 100000"; medians of ROUNDS=3; a local cluster of three
source "$(dirname "$0")/clusters.sh"
require 'bench library' library_bench

up library 3 1
LOCKD_ENDPOINTS=$(endpoints library)
export LOCKD_ENDPOINTS
printf '%8s %16s %12s\n' locks 'CPU us per lock' 'elapsed ms'
for locks in ${LOCKS:-1000 10000 100000}; do
  for _ in $(seq "${ROUNDS:-3}"); do library_bench "$locks"; done >"$directory/rounds"
  column() { cut -d ' ' -f "$1" "$directory/rounds" | median; }
  printf '%8s %16.1f %12.0f\n' "$locks" "$(column 1)" "$(column 2)"
done
down library
