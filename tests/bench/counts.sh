#!/usr/bin/env bash
# Counts what a pair costs three servers together. These counts vary far less than times do.
#
#   tests/bench/counts.sh [DIR...]     each DIR has lockd and lockctl; build/release by default; CLIENTS="1 64"
#
# System calls and context switches come from perf at full speed, so the script needs the right to use tracepoints.
# Bytes are those that reach the block device, from any process: /proc/PID/io would count whole folios of the page cache.
# Instructions outside the kernel and allocations come from callgrind, which slows the servers down: with several
# clients, more of them share a log entry. Allocations are not counted in a stripped program.
source "$(dirname "$0")/clusters.sh"
require 'bench counts' perf valgrind callgrind_control
[ $# -gt 0 ] || set -- "$root/build/release"

# start_cluster NAME DIR [WRAPPER...]: the cluster runs DIR/lockd under the wrapper.
start_cluster() {
  local name=$1 programs=$2
  shift 2
  mkdir -p "$directory/$name/bin"
  cp "$programs/lockctl" "$directory/$name/bin"
  printf '#!/bin/sh\nexec %s %q "$@"\n' "$*" "$programs/lockd" >"$directory/$name/bin/lockd"
  chmod +x "$directory/$name/bin/lockd"
  own "$name" -q dev up --dir . --servers 3 >/dev/null
  server_pids=$(of_servers "$name" pid)
}
own() { (cd "$directory/$1" && shift && bin/lockctl "$@"); }
stop_cluster() { own "$1" -q dev down && rm -r "${directory:?}/$1"; }
# NAME CLIENTS SECONDS
pairs() { own "$1" --output result bench --clients "$2" --warmup 0s --secs "$3s" | result_field .; }

sectors_written() { awk '{ print $7 }' "/sys/dev/block/$(stat -c %Hd:%Ld "$directory")/stat"; }

# NAME CLIENTS: prints system calls, context switches and bytes.
kernel_counts() {
  local sectors n
  sync
  sectors=$(sectors_written)
  (cd "$directory/$1" && perf stat -x, -o perf.csv -e raw_syscalls:sys_enter,context-switches -p "$server_pids" -- \
    bin/lockctl --output result bench --clients "$2" --warmup 0s --secs 2s | result_field . >result.json)
  n=$(jq .n "$directory/$1/result.json")
  awk -F, -v n="$n" '$1 ~ /^[0-9]+$/ { printf "%.1f ", $1 / n }' "$directory/$1/perf.csv"
  echo $((($(sectors_written) - sectors) * 512 / n))
}

# NAME CLIENTS: prints instructions and allocations.
user_counts() {
  local n
  rm -f "$directory/$1"/callgrind.*.*
  for pid in ${server_pids//,/ }; do callgrind_control --zero "$pid" >/dev/null 2>&1; done
  n=$(pairs "$1" "$2" 6 | jq .n)
  for pid in ${server_pids//,/ }; do callgrind_control --dump "$pid" >/dev/null 2>&1; done
  awk -v n="$n" '
    /^(totals|summary):/ && FILENAME != counted { instructions += $2; counted = FILENAME }
    /^cfn=/ { allocates = $0 ~ /^cfn=(operator new|malloc$|realloc$|calloc$)/ }
    /^calls=/ && allocates { allocations += substr($1, 7) }
    END { printf "%.0f %.0f\n", instructions / n, allocations / n }' "$directory/$1"/callgrind.*.*
}

printf '%-8s %12s %12s %12s %12s %12s  %s\n' clients instructions allocations 'system calls' switches bytes programs
for programs in "$@"; do
  declare -A kernel=()
  programs=$(cd "$programs" && pwd)
  start_cluster fast "$programs"
  pairs fast 64 1 >/dev/null
  for clients in ${CLIENTS:-1 64}; do kernel[$clients]=$(kernel_counts fast "$clients"); done
  stop_cluster fast
  LOCKD_HEARTBEAT=500ms LOCKD_ELECTION_MIN=2s LOCKD_ELECTION_MAX=4s \
    start_cluster slow "$programs" valgrind -q --tool=callgrind --compress-strings=no \
    "--callgrind-out-file=$directory/slow/callgrind.%p"
  for clients in ${CLIENTS:-1 64}; do
    user=$(user_counts slow "$clients")
    # shellcheck disable=SC2086
    printf '%-8s %12s %12s %12s %12s %12s  %s\n' "$clients" $user ${kernel[$clients]} "$programs"
  done
  stop_cluster slow
done
