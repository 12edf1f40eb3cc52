#!/usr/bin/env bash
# A real Prometheus with the unchanged rules of packaging/monitoring/alerts.yml scrapes three servers on loopback. A
# failed, a missed and an overlong job must each raise their own alert, also after a change of leader; a healthy job
# raises none.
set -euo pipefail

for program in lockd lockctl prometheus curl jq; do
  command -v $program >/dev/null || { echo "alerts: $program is not on PATH; run ./dev alerts" >&2; exit 69; }
done
rules=$(readlink -f "$(dirname "$0")/../../packaging/monitoring/alerts.yml")
directory=$(mktemp -d "${TMPDIR:-/tmp}/alerts.XXXXXX")
cd "$directory"
pids=()
trap 'kill "${pids[@]}" 2>/dev/null || :; wait; rm -rf "$directory"' EXIT
unset "${!LOCKD_@}"
export HOME=$directory LOCKCTL_CONFIG=none no_proxy='*'

# The test uses the ports from $base to $base + 15.
until base=$((20000 + RANDOM % 600 * 16)); ! grep -qs ":$(printf %03X $((base / 16))). " /proc/net/tcp{,6}; do :; done
export LOCKD_ENDPOINTS=127.0.0.1:$base,127.0.0.1:$((base + 1)),127.0.0.1:$((base + 2))
prometheus=127.0.0.1:$((base + 6))
start() { "${@:2}" >"$1.log" 2>&1 & pids+=($!); }
for i in 0 1 2; do
  start "lockd$i" lockd --data "data$i" --listen "127.0.0.1:$((base + i))" --bootstrap "$LOCKD_ENDPOINTS" \
    --http "127.0.0.1:$((base + 3 + i))"
done
cat >prometheus.yml <<END
global: {scrape_interval: 2s, evaluation_interval: 2s}
rule_files: ["$rules"]
scrape_configs:
  - job_name: lockd
    static_configs: [{targets: ["127.0.0.1:$((base + 3))", "127.0.0.1:$((base + 4))", "127.0.0.1:$((base + 5))"]}]
END
start prometheus prometheus --config.file prometheus.yml --storage.tsdb.path tsdb --web.listen-address "$prometheus"

firing() {
  curl -s "http://$prometheus/api/v1/alerts" | jq -r '[.data.alerts[] | select(.state == "firing") | .labels
    | select(.alertname | startswith("LockdJob")) | .alertname + ":" + .name] | sort | join(" ")'
}
# WHAT ALERTS: waits until exactly these alerts fire.
expect() {
  local from=$SECONDS
  until [ "$(firing)" = "$2" ]; do
    [ $((SECONDS - from)) -lt 300 ] || { echo "FAILED  $1: expected '$2', got '$(firing)'"; exit 1; }
    sleep 1
  done
  echo "ok      $1 (after $((SECONDS - from)) s): ${2:-no alert}"
}

lockctl -q once --every 365d healthy -- true
! lockctl -q once --every 365d failed -- false || exit 1
lockctl -q once --every 5s missed -- true
start overlong lockctl once --every 5s overlong -- sleep 1000
lockctl -q transfer
expect 'each job raises its alert' 'LockdJobFailed:failed LockdJobLate:missed LockdJobOverlong:overlong'

kill "${pids[-1]}"
wait "${pids[-1]}" || :
lockctl -q once --every 365d --again failed -- true
lockctl -q jobs missed --remove
lockctl -q jobs overlong --remove
expect 'a successful rerun and the removal of a job end the alerts' ''
