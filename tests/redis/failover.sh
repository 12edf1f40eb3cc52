#!/usr/bin/env bash
# Runs python3-redis lock clients while the leader is killed repeatedly: first against lockd, then against a Redis
# primary whose replica is promoted by this script. `raftsim check` checks both histories.
#
#   tests/redis/failover.sh [KILLS]     default: 20
#
# Requires lockd, lockctl and raftsim on PATH, jq, redis-server and python3-redis.
# Exit code: 0 if lockd's history is linearizable, 1 if it is not, the check is inconclusive, or a kill or a client has
# failed. The verdict for Redis does not affect it.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
kills=${1:-20}
[[ $kills =~ ^[1-9][0-9]*$ ]] || die 64 "KILLS must be a positive integer, not '$kills'"
require redis lockd lockctl raftsim jq /usr/bin/python3
/usr/bin/python3 -c 'import redis' 2>/dev/null || die 69 "python3-redis is missing; run ./dev redis"
set_up
cd "$directory"

# NAME KILL PORT…: runs the clients during the kills, and sets `verdict` to the exit code of the history's check.
run_and_check() {
  local name=$1 kill=$2
  start "$name" /usr/bin/python3 "$root/tests/redis/clients.py" $((kills * 13 / 10 + 2)) "$name" "${@:3}"
  for ((i = 0; i < kills; ++i)); do
    sleep 0.9
    "$kill"
  done
  wait "${pids[$name]}"
  printf '%-6s %s\n' "$name" "$(cat "$name.log")"
  verdict=0
  raftsim check "$name" >verdict || verdict=$?
  sed -n '1s/^/       /p' verdict
}

kill_leader() {
  lockctl -q dev kill leader
  sleep 0.3
  lockctl -q dev up >/dev/null
}

choose_ports
ports=("$port" $((port + 1)))
start_redis() { # PORT FLAG…
  mkdir -p "$1"
  start "redis$1" redis-server --bind 127.0.0.1 --port "$1" --dir "$1" --save "" --appendonly yes \
    --appendfsync always "${@:2}"
  eventually 10 redis-cli -p "$1" ping
}
is_replicating() { redis-cli -p "${ports[1]}" info replication | grep master_link_status:up; }
# Promotes the replica, and restarts the former primary as its replica.
kill_primary() {
  crash "redis${ports[0]}"
  redis-cli -p "${ports[1]}" replicaof no one >/dev/null
  ports=("${ports[1]}" "${ports[0]}")
  sleep 0.3
  start_redis "${ports[1]}" --replicaof 127.0.0.1 "${ports[0]}"
}

endpoints=$(lockctl -q dev up --dir . --servers 3 --redis)
IFS=, read -ra lockd_ports <<<"${endpoints//127.0.0.1:/}"
run_and_check lockd kill_leader "${lockd_ports[@]}"
code=$((verdict != 0))
# An exception in a client's thread does not change the exit code of Python.
if grep -q Traceback lockd.log; then die 1 "a client has failed"; fi
json_is 'any(.ret.swapped)' lockd || die 1 "no client has acquired a lock"
lockctl -q dev down
if command -v redis-server >/dev/null; then
  start_redis "${ports[0]}"
  start_redis "${ports[1]}" --replicaof 127.0.0.1 "${ports[0]}"
  eventually 30 is_replicating
  run_and_check redis kill_primary "${ports[@]}"
fi
exit $code
