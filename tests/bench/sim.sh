#!/usr/bin/env bash
# sim.sh: measures the simulator on one core: events per second (taken from the queue) and simulated node-hours per
# CPU-second, for 3 and 5 servers, both stores, and with all checks or none.
#   sim.sh [SEEDS] [REPEATS]     medians of REPEATS (3) runs of SEEDS (10) seeds
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
cd "$root"
seeds=${1:-10}
repeats=${2:-3}
require 'bench sim' build/release/raftsim jq
set_up
work=$directory

scenario() { # SERVERS STORE CHECKS
  cat <<JSON
{"raftsim": 1, "name": "bench", "cluster": {"servers": $1, "clients": 10, "store": "$2"},
 "network": {"latency": {"dist": "lognormal", "p50": "1ms", "p99": "10ms"}, "loss": 0.001},
 "workload": [{"clients": "all", "program": "locks", "keys": 8, "ttl": "4s"}],
 "timeline": [{"every": "5s", "do": "crash", "select": "one", "for": "1s"}],
 "checks": [$3], "limits": {"sim": "60s"}}
JSON
}

value() { jq -se --arg key "$1" '[.. | objects | .[$key] | numbers] | last' <<<"$2"; }

printf '%-8s %-7s %-7s %12s %22s\n' servers store checks events/s 'node-hours/CPU-second'
for servers in 3 5; do
  for store in memory sqlite; do
    for checks in all none; do
      list='{"converge_within": "20s"}'
      [ $checks = none ] || list='"raft_invariants", {"linearizable": "*"}, '$list
      scenario $servers $store "$list" >"$work/bench.json"
      for ((i = 0; i < repeats; i++)); do
        line=$(build/release/raftsim run "$work/bench.json" --seeds "1..$seeds" --jobs 1 --output json | tail -1)
        cpu=$(value cpu_ns "$line")
        events=$(value events "$line")
        simulated=$(value sim_ns "$line")
        awk -v e="$events" -v s="$simulated" -v c="$cpu" -v n=$servers \
          'BEGIN {printf "%d %.2f\n", e * 1e9 / c, s * n / 3600 / c}' >>"$work/figures"
      done
      printf '%-8s %-7s %-7s %12s %22s\n' $servers $store $checks "$(cut -d' ' -f1 "$work/figures" | median)" \
        "$(cut -d' ' -f2 "$work/figures" | median)"
      rm "$work/figures"
    done
  done
done
