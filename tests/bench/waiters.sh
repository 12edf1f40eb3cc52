#!/usr/bin/env bash
# waiters.sh: CLIENTS=10000 clients of one process, each with a connection, wait for one outcome in a local cluster of
# three: for a status on any server, and for a once on the leader. Prints the milliseconds from sending the outcome
# until the first, the middle and the last client has it, as the median of ROUNDS=5.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
PATH=$root/build/release:$PATH
dir=$(mktemp -d -t lockd-waiters.XXXXXX)
trap 'cd "$dir" && lockctl -q dev down; rm -rf "$dir"' EXIT
ulimit -n "$(ulimit -Hn)"
cd "$dir"
endpoints=$(lockctl -q dev up --servers 3)
waiters_bench "$endpoints" "${CLIENTS:-10000}" "${ROUNDS:-5}" | tee rounds.txt >&2
median() { sort -n | awk '{v[NR] = $1} END {print v[int((NR + 1) / 2)]}'; }
printf '%-8s %8s %10s %10s %10s\n' what clients 'first ms' 'middle ms' 'last ms'
for what in once status; do
  column() { awk -v w="$what" -v c="$1" '$1 == w {print $c}' rounds.txt | median; }
  printf '%-8s %8s %10s %10s %10s\n' "$what" "$(column 2)" "$(column 3)" "$(column 4)" "$(column 5)"
done
