#!/usr/bin/env bash
# Runs three servers of a sanitized lockd, with four groups, under load on all three ports. The leader is killed and
# restarted, names move, and then every server is stopped cleanly so that LeakSanitizer can report.
#
#   tests/sanitize/cluster.sh LOCKD      lockctl, raftsim, curl, jq and redis-benchmark on PATH
#
# The caller sets the sanitizer's log_path and reads the reports, as tests/sanitize/run.sh does.
# Exit status: 0 the load succeeded and its history is linearizable; otherwise that of the failed command.
set -euo pipefail
test_name=sanitized-cluster
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
[ -x "${1:-}" ] || { echo "usage: tests/sanitize/cluster.sh LOCKD" >&2; exit 64; }
require sanitize lockctl raftsim curl jq redis-benchmark
set_up
# `lockctl dev` starts the lockd that is beside it.
cp "$(command -v lockctl)" "$directory/lockctl"
ln -s "$(readlink -f "$1")" "$directory/lockd"
cd "$directory"
export PATH=$directory:$PATH LOCKD_LOOPS=2
# A failed CHECK aborts, which must leave a report too.
export ASAN_OPTIONS=${ASAN_OPTIONS:-}:handle_abort=1 TSAN_OPTIONS=${TSAN_OPTIONS:-}:handle_abort=1

cluster=$(lockctl -q --output json dev up --dir . --servers 3 --http --redis)
http=$(jq -r '.http | split(",")[0]' <<<"$cluster")
redis=$(jq -r '.redis | split(",")[0]' <<<"$cluster")

# COUNT: the exit code of `dev status` is not 0 while servers are down, so only its output counts.
are_running() {
  { lockctl --output json dev status || :; } | json_is "length == 3 and (map(select(.running)) | length) == $1"
}
holds_a_lock() { lockctl --output json ls bench | json_is 'any(.holders | length > 0)'; }
# start_load HISTORY SECONDS: returns when the load holds a lock.
start_load() {
  start load lockctl -q bench --workload mixed --clients 16 --names 32 --warmup 0s --secs "$2" --history "$1"
  eventually 60 holds_a_lock
}
check_load() {
  wait "${pids[load]}"
  are_running 3 || die 1 "a server has stopped"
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
poll_interval=0.2 eventually 120 are_running 0 || die 1 "a server ignores SIGTERM"
