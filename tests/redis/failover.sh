#!/usr/bin/env bash
# Runs python3-redis lock clients while the leader is killed repeatedly: first against lockd, then against a Redis
# primary whose replica is promoted by this script. `raftsim check` checks both histories.
#
#   tests/redis/failover.sh [KILLS]     default: 20
#
# Requires lockd, lockctl and raftsim on PATH, redis-server and python3-redis.
# Exit code: 0 if lockd's history is linearizable, 1 if it is not or the check is inconclusive. The result for Redis
# does not affect it.
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "$0")")" && pwd)
kills=${1:-20}
[[ $kills =~ ^[1-9][0-9]*$ ]] || { echo "failover: KILLS must be a positive integer, not '$kills'" >&2; exit 64; }
directory=$(mktemp -d "${TMPDIR:-/tmp}/redis-failover.XXXXXX")
declare -A redis=()
cleanup() {
  lockctl -q dev down --dir "$directory" 2>/dev/null || :
  for port in "${!redis[@]}"; do kill -9 "${redis[$port]}" 2>/dev/null || :; done
  wait 2>/dev/null || :
  rm -rf "$directory"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
unset "${!LOCKD_@}"
cd "$directory"

# NAME KILL PORT…: runs the clients during the kills, then checks their history.
run_and_check() {
  local name=$1 kill=$2 clients code=0
  /usr/bin/python3 "$here/clients.py" $((kills * 13 / 10 + 2)) "$directory/$name" "${@:3}" >"$directory/$name.load" &
  clients=$!
  for ((i = 0; i < kills; ++i)); do
    sleep 0.9
    "$kill"
  done
  wait "$clients"
  printf '%-6s %s\n' "$name" "$(cat "$directory/$name.load")"
  raftsim check "$directory/$name" >"$directory/verdict" || code=$?
  sed -n '1s/^/       /p' "$directory/verdict"
  return $code
}

kill_leader() {
  lockctl -q dev kill leader
  sleep 0.3
  lockctl -q dev up >/dev/null
}

ports=(7391 7392)
for port in "${ports[@]}"; do
  ! (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null || { echo "failover: port $port is already in use" >&2; exit 69; }
done
start_redis() { # PORT FLAG…
  mkdir -p "$directory/$1"
  redis-server --bind 127.0.0.1 --port "$1" --dir "$directory/$1" --save "" --appendonly yes --appendfsync always "${@:2}" \
    >/dev/null &
  redis[$1]=$!
  disown
}
# Promotes the replica, and restarts the former primary as its replica.
kill_primary() {
  kill -9 "${redis[${ports[0]}]}"
  redis-cli -p "${ports[1]}" replicaof no one >/dev/null
  ports=("${ports[1]}" "${ports[0]}")
  sleep 0.3
  start_redis "${ports[1]}" --replicaof 127.0.0.1 "${ports[0]}"
}

lockctl -q dev up --servers 3 --redis >/dev/null
mapfile -t lockd_ports < <(grep -o '"redis": *"[^"]*"' .lockd-dev/cluster.json | grep -o '[0-9]*"$' | tr -d '"')
code=0
run_and_check lockd kill_leader "${lockd_ports[@]}" || code=1
lockctl -q dev down
if command -v redis-server >/dev/null; then
  start_redis "${ports[0]}"
  start_redis "${ports[1]}" --replicaof 127.0.0.1 "${ports[0]}"
  sleep 1
  run_and_check redis kill_primary "${ports[@]}" || :
fi
exit $code
