#!/usr/bin/env bash
# Runs three servers of a sanitized lockd, with four groups, under load on all three ports. The leader is killed and
# restarted, names move, and then every server is stopped cleanly so that LeakSanitizer can report.
#
#   tests/sanitize/cluster.sh LOCKD      lockctl, raftsim, curl, jq and redis-benchmark on PATH
#
# The caller sets the sanitizer's log_path and reads the reports, as tests/sanitize/run.sh does.
# Exit status: 0 the load succeeded and its history is linearizable; otherwise that of the failed command.
set -euo pipefail
export LOCKCTL_CONFIG=none
[ -x "${1:-}" ] || { echo "usage: tests/sanitize/cluster.sh LOCKD" >&2; exit 64; }
folder=$(mktemp -d "${TMPDIR:-/tmp}/sanitized-cluster.XXXXXX")
load=
clean_up() {
  [ $? = 0 ] || find "$folder" -name '*log' -type f -exec tail -v -n 20 {} + >&2
  [ -z "$load" ] || kill "$load" 2>/dev/null || :
  lockctl -q dev down --dir "$folder" 2>/dev/null || :
  rm -rf "$folder"
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
# `lockctl dev` starts the lockd that is beside it.
cp "$(command -v lockctl)" "$folder/lockctl"
ln -s "$(readlink -f "$1")" "$folder/lockd"
cd "$folder"
unset "${!LOCKD_@}"
export PATH=$folder:$PATH LOCKD_LOOPS=2
# A failed CHECK aborts, which must leave a report too.
export ASAN_OPTIONS=${ASAN_OPTIONS:-}:handle_abort=1 TSAN_OPTIONS=${TSAN_OPTIONS:-}:handle_abort=1

cluster=$(lockctl -q --output json dev up --servers 3 --http --redis)
http=$(jq -r '.http | split(",")[0]' <<<"$cluster")
redis=$(jq -r '.redis | split(",")[0]' <<<"$cluster")

servers_running() { { lockctl --output json dev status || :; } | jq -s 'map(select(.running)) | length'; }
# start_load HISTORY SECONDS: returns when the load holds a lock.
start_load() {
  lockctl -q bench --workload mixed --clients 16 --names 32 --warmup 0s --secs "$2" --history "$1" >load.log 2>&1 &
  load=$!
  until [ -n "$(lockctl --output json ls bench | jq 'select(.holders | length > 0)')" ]; do kill -0 "$load"; done
}
check_load() {
  wait "$load"
  load=
  [ "$(servers_running)" = 3 ] || { echo "sanitized_cluster: a server has stopped" >&2; return 1; }
  raftsim check --groups "$1"
}
redis_load() { redis-benchmark -h "${redis%:*}" -p "${redis#*:}" --csv -c 4 -n 40 "$@" >/dev/null; }

start_load all-ports 8
curl -fsS --no-progress-meter --parallel --parallel-max 8 -d '{"lease": "5m"}' "$http/v1/locks/http-[1-100]" >/dev/null
lockctl -q groups spread 4
redis_load -t set,get,incr,lpush,lpop,sadd,hset
redis_load eval "return redis.call('set', KEYS[1], cjson.encode({ARGV[1]}))" 1 key value
curl -fsS "$http/metrics" >/dev/null
check_load all-ports

start_load faults 10
lockctl dev kill leader
lockctl -q dev up >/dev/null
lockctl -q groups spread 2
check_load faults

# `lockctl dev down` would kill a server that is still looking for leaks.
for server in 1 2 3; do lockctl -q dev kill "$server" --signal TERM; done
deadline=$((SECONDS + 120))
until [ "$(servers_running)" = 0 ]; do
  [ $SECONDS -lt $deadline ] || { echo "sanitized_cluster: a server ignores SIGTERM" >&2; exit 1; }
  sleep 0.2
done
