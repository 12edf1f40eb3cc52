#!/usr/bin/env bash
# Measures the cost of a large state: lock-unlock pairs per second of three servers with a million records and 200,000
# held locks, in alternation with three empty servers.
#
#   tests/bench/growth.sh [ROUNDS]     five rounds of SECS=2 seconds each; CLIENTS="64 256"; RECORDS, HOLDS
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
rounds=${1:-5}
PATH=${BIN:-$root/build/release}:$root/build/release:$PATH
folder=$(mktemp -d "${TMPDIR:-/tmp}/growth.XXXXXX")
cleanup() {
  for way in empty full; do lockctl -q dev down --dir "$folder/$way" >/dev/null 2>&1 || :; done
  rm -rf "$folder"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
unset "${!LOCKD_@}"

for way in empty full; do
  mkdir "$folder/$way"
  (cd "$folder/$way" && lockctl -q dev up --servers 3 >/dev/null)
done
endpoints=$(cd "$folder/full" && lockctl --output json dev status | jq -r '[.. | .endpoint? // empty] | unique | join(",")')
records_bench "$endpoints" "${RECORDS:-1000000}" "${HOLDS:-200000}"

median() { sort -g | awk '{ v[NR] = $1 } END { print (NR % 2) ? v[(NR + 1) / 2] : (v[NR / 2] + v[NR / 2 + 1]) / 2 }'; }
printf '%-8s %9s %9s %6s   %s\n' clients empty/s full/s '' 'servers, µs a pair'
for clients in ${CLIENTS:-64 256}; do
  for ((round = 0; round < rounds; ++round)); do
    for way in empty full; do
      (cd "$folder/$way" && lockctl --output result bench --clients "$clients" --secs "${SECS:-2}" --workload uncontended) |
        sed 's/^RESULT //' | jq -r '[.per_s, .srv_cpu_us_per_op] | @tsv' >>"$folder/$way.$clients"
    done
  done
  awk -v c="$clients" -v e="$(cut -f1 "$folder/empty.$clients" | median)" -v f="$(cut -f1 "$folder/full.$clients" | median)" \
    -v ec="$(cut -f2 "$folder/empty.$clients" | median)" -v fc="$(cut -f2 "$folder/full.$clients" | median)" \
    'BEGIN { printf "%-8s %9.0f %9.0f %6.2f   %.0f %.0f\n", c, e, f, f / e, ec, fc }'
done
