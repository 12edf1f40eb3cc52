#!/usr/bin/env bash
# Runs three servers of a sanitized lockd, with four groups, under load on all three ports. The leader is killed and
# restarted, names move, and then every server is stopped cleanly so that LeakSanitizer can report.
#
#   tests/sanitized_cluster.sh LOCKD      lockctl, raftsim, curl, jq and redis-benchmark on PATH
#
# The caller sets the sanitizer's log_path and reads the reports, as tests/sanitize.sh does.
# Exit status: 0 the load succeeded and its history is linearizable; otherwise that of the failed command.
set -euo pipefail
[ -x "${1:-}" ] || { echo "usage: tests/sanitized_cluster.sh LOCKD" >&2; exit 64; }
folder=$(mktemp -d "${TMPDIR:-/tmp}/sanitized-cluster.XXXXXX")
load=
clean_up() {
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
export PATH=$folder:$PATH

cluster=$(LOCKD_LOOPS=2 lockctl -q --output json dev up --servers 3 --http --redis)
http=$(jq -r '.http | split(",")[0]' <<<"$cluster")
redis=$(jq -r '.redis | split(",")[0]' <<<"$cluster")

lockctl -q bench --workload mixed --clients 32 --names 64 --warmup 0s --secs 12 --history history >load.log 2>&1 &
load=$!
curl -fsS --no-progress-meter --parallel --parallel-max 8 -d '{"lease": "5m"}' "$http/v1/locks/http-[1-100]" >/dev/null
lockctl -q groups spread 4
redis-benchmark -h "${redis%:*}" -p "${redis#*:}" --csv -c 8 -n 200 -t set,get,incr,lpush,lpop,sadd,hset
redis-benchmark -h "${redis%:*}" -p "${redis#*:}" --csv -c 8 -n 200 \
  eval "return redis.call('set', KEYS[1], cjson.encode({ARGV[1]}))" 1 key value
curl -fsS "$http/metrics" >/dev/null
lockctl dev kill leader
lockctl -q dev up >/dev/null
lockctl -q groups spread 2
wait "$load" || { cat load.log >&2; exit 1; }
load=
raftsim check --groups history
lockctl dev down
