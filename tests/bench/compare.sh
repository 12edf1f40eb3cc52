#!/usr/bin/env bash
# Compares two builds in alternating runs: this tree's, and that of a COMMIT or of a folder with lockd and lockctl.
#
#   tests/bench/compare.sh COMMIT|DIR [ROUNDS]     five rounds of SECS=2 seconds per build; CLIENTS="1 16 64 256"
#
# Prints the medians of lock-unlock pairs per second and of the CPU time per pair on servers and clients. Each build's
# clients load its own three servers.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
other=${1:?a commit, or a folder with lockd and lockctl} rounds=${2:-5}
declare -A programs

if [ ! -x "$other/lockd" ]; then
  commit=$(git -C "$root" rev-parse --verify --quiet "$other^{commit}") ||
    { echo "compare: $other is no commit, and no folder with lockd and lockctl" >&2; exit 1; }
  tree=$root/build/compare/$commit
  if [ ! -x "$tree/build/release/lockctl" ]; then
    echo "compare: building $other in $tree" >&2
    mkdir -p "$tree"
    git -C "$root" archive "$commit" | tar -x -C "$tree"
    (cd "$tree" && cmake --preset release &&
      CCACHE_BASEDIR=$tree cmake --build --preset release --target lockd lockctl) >"$tree.log" 2>&1 ||
      { tail -n 20 "$tree.log" >&2; echo "compare: building $other failed: $tree.log" >&2; exit 1; }
  fi
  other=$tree/build/release
fi
programs=([before]=$(cd "$other" && pwd) [now]=$(realpath -m "${BIN:-$root/build/release}"))
. "$(dirname "$0")/clusters.sh"

for way in before now; do PATH=${programs[$way]}:$PATH up $way 3; done
# CLIENTS WORKLOAD
load() {
  local round way
  for ((round = 0; round < rounds; ++round)); do
    for way in before now; do
      PATH=${programs[$way]}:$PATH in_cluster $way --output result bench --clients "$1" --secs "${SECS:-2}" \
        --workload "$2" | result_field '[.per_s, .srv_cpu_us_per_op, .cli_cpu_us_per_op, .pair_p50_us // 0] | @tsv' \
        >>"$directory/$way.$1.$2"
    done
  done
}
row() {
  local way column cells=()
  for column in 1 2 3 4; do
    for way in before now; do cells+=("$(cut -f"$column" "$directory/$way.$1.$2" | median)"); done
  done
  awk -v what="$1 $2" -v cells="${cells[*]}" 'BEGIN {
    split(cells, v, " ")
    printf "%-16s %8.0f %8.0f  %4.2f   %8.1f %8.1f  %4.2f   %7.1f %7.1f   %7.0f %7.0f\n",
      what, v[1], v[2], v[2] / v[1], v[3], v[4], v[4] / v[3], v[5], v[6], v[7], v[8]
  }'
}

printf '%-16s %8s %8s %5s   %17s %5s   %15s   %15s\n' \
  'clients' 'before/s' 'now/s' '' 'servers, µs' '' 'clients, µs' 'median, µs'
for clients in ${CLIENTS:-1 16 64 256}; do
  load "$clients" uncontended
  row "$clients" uncontended
done
for workload in ${WORKLOADS:-contended read}; do
  load 64 "$workload"
  row 64 "$workload"
done
