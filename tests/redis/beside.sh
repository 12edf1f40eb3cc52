#!/usr/bin/env bash
# Runs beside.py, which compares what lockd and Redis do with the same commands and scripts.
#
#   tests/redis/beside.sh [SEEDS]     default: 10 seeds of 5,000 commands each
#
# Requires lockd and lockctl on PATH, and redis-server 7.0.
# Exit code: 0 if all replies match, 1 otherwise.
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "$0")")" && pwd)
seeds=${1:-10}
[[ $seeds =~ ^[1-9][0-9]*$ ]] || { echo "beside: SEEDS must be a positive integer, not '$seeds'" >&2; exit 64; }
directory=$(mktemp -d "${TMPDIR:-/tmp}/redis-beside.XXXXXX")
redis=
cleanup() {
  lockctl -q dev down --dir "$directory" 2>/dev/null || :
  [ -z "$redis" ] || kill "$redis" 2>/dev/null || :
  wait 2>/dev/null || :
  rm -rf "$directory"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
unset "${!LOCKD_@}"
cd "$directory"
lockctl -q dev up --servers 3 --redis >/dev/null
port=$(grep -o '"redis": *"[^"]*"' .lockd-dev/cluster.json | head -n 1 | grep -o '[0-9]*"$' | tr -d '"')
redis-server --bind 127.0.0.1 --port 7393 --save "" --appendonly no --notify-keyspace-events AE >redis.log &
redis=$!
until redis-cli -p 7393 ping >/dev/null 2>&1; do
  kill -0 "$redis" 2>/dev/null || { cat redis.log >&2; exit 69; }
  read -rt 0.05 <> <(:) || :
done
code=0
for ((seed = 1; seed <= seeds; ++seed)); do
  /usr/bin/python3 "$here/beside.py" "$port" 7393 "$seed" || code=1
done
exit $code
