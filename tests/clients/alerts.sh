#!/usr/bin/env bash
# A real Prometheus with the unchanged rules of packaging/monitoring/alerts.yml scrapes three servers on loopback. A
# failed, a missed and an overlong job must each raise their own alert, also after a change of leader; a healthy job,
# a paused one and one within its grace raise none.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"

require alerts lockd lockctl prometheus curl jq
rules=$root/packaging/monitoring/alerts.yml
set_up
cd "$directory"
export no_proxy='*'

choose_ports
export LOCKD_ENDPOINTS=$(address 0 1 2)
prometheus=$(address 6)
for i in 0 1 2; do start_lockd $i lockd --members "$LOCKD_ENDPOINTS" --http "$(address $((3 + i)))"; done
cat >prometheus.yml <<END
global: {scrape_interval: 2s, evaluation_interval: 2s}
rule_files: ["$rules"]
scrape_configs:
  - job_name: lockd
    static_configs: [{targets: ["$(address 3)", "$(address 4)", "$(address 5)"]}]
END
start prometheus prometheus --config.file prometheus.yml --storage.tsdb.path tsdb --web.listen-address "$prometheus"

are_firing() {
  local alerts
  alerts=$(curl -fsS "http://$prometheus/api/v1/alerts" | jq -r '[.data.alerts[] | select(.state == "firing") | .labels
    | select(.alertname | startswith("LockdJob")) | .alertname + ":" + .name] | sort | join(" ")') || return
  echo "got '$alerts'"
  [ "$alerts" = "$1" ]
}
# WHAT ALERTS: waits until exactly these alerts fire.
expect() {
  local from=$SECONDS
  poll_interval=1 eventually 300 are_firing "$2" || { echo "FAILED  $1"; exit 1; }
  echo "ok      $1 (after $((SECONDS - from)) s): ${2:-no alert}"
}

lockctl -q once --every 365d healthy -- true
! lockctl -q once --every 365d failed -- false || exit 1
lockctl -q once --every 5s missed -- true
lockctl -q once --every 5s paused -- true
lockctl -q jobs paused --pause
lockctl -q once --every 5s --grace 1h delayed -- true
start overlong lockctl once --every 5s overlong -- sleep 1000
lockctl -q transfer
expect 'each job raises its alert' 'LockdJobFailed:failed LockdJobLate:missed LockdJobOverlong:overlong'

# lockctl exits with the status of the command that the signal has ended.
stop overlong || has_ended overlong
lockctl -q once --every 365d --again failed -- true
lockctl -q jobs missed --remove
lockctl -q jobs overlong --remove
expect 'a successful rerun and the removal of a job end the alerts' ''
