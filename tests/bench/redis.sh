#!/usr/bin/env bash
# Measures lock-unlock pairs per second of Redis clients that use `SET NX PX` and the usual script. Three servers of
# `lockd --redis` alternate with one Redis that syncs its log before it replies. Prints medians.
#
#   tests/bench/redis.sh [ROUNDS]     three rounds; CLIENTS="1 16 64 256", SECONDS_EACH=4
#
# In the last row 64 clients contend for one lock.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
rounds=${1:-3}
[[ $rounds =~ ^[1-9][0-9]*$ ]] || { echo "redis.sh: '$rounds' is no number of rounds" >&2; exit 64; }
PATH=$root/build/release:$PATH
folder=$(mktemp -d "${TMPDIR:-/tmp}/redis-bench.XXXXXX")
redis=
trap 'kill ${redis:-} 2>/dev/null; lockctl -q dev down --dir "$folder" || :; rm -rf "$folder"' EXIT
unset "${!LOCKD_@}"
cd "$folder"

endpoints=$(lockctl -q dev up --servers 3 --redis)
port=7393
! (exec 3<>/dev/tcp/127.0.0.1/$port) 2>/dev/null || { echo "redis.sh: somebody already listens at port $port" >&2; exit 69; }
redis-server --bind 127.0.0.1 --port $port --save "" --appendonly yes --appendfsync always >/dev/null &
redis=$!
for ((i = 0; i < 100; ++i)); do
  ! redis-cli -p $port ping >/dev/null 2>&1 || break
  sleep 0.05
done

# CLIENTS LOCKS ADDRESSES
pairs() { redis_pairs "$3" "$1" "$2" "${SECONDS_EACH:-4}"; }
median() { sort -g | awk '{ v[NR] = $1 } END { print (NR % 2) ? v[(NR + 1) / 2] : (v[NR / 2] + v[NR / 2 + 1]) / 2 }'; }
# NAME CLIENTS LOCKS
row() {
  for ((round = 0; round < rounds; ++round)); do
    pairs "$2" "$3" "$endpoints" >>"lockd.$1"
    pairs "$2" "$3" 127.0.0.1:$port >>"redis.$1"
  done
  awk -v c="$1" -v l="$(median <"lockd.$1")" -v r="$(median <"redis.$1")" \
    'BEGIN { if (l + 0 == 0 || r + 0 == 0) exit 1; printf "%-8s %9.0f %9.0f %6.2f\n", c, l, r, l / r }'
}
printf '%-8s %9s %9s\n' clients lockd/s Redis/s
for clients in ${CLIENTS:-1 16 64 256}; do row "$clients" "$clients" "$clients"; done
row 64:1 64 1
