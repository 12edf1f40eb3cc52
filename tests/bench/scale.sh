#!/usr/bin/env bash
# Simulates lock-unlock pairs per second by the number of servers, each with its own core. The cost of a message is
# first measured on three real servers, by fitting CPU time to received traffic with least squares of the relative
# error.
#
#   tests/bench/scale.sh [PICTURE.svg]     SERVERS="3 5 10 20 50 100", with ten clients per server
. "$(dirname "$0")/clusters.sh"
require 'bench scale' raftsim
picture=${1:-$root/build/scale.svg}

# Prints one line per server: CPU microseconds, client requests, peer messages and their KiB.
counters() {
  in_cluster "$1" --output json dev status | jq -r '"\(.pid) \(.endpoint)"' | while read -r pid endpoint; do
    awk '{ ns += $1 } END { printf "%.0f ", ns / 1000 }' /proc/"$pid"/task/*/schedstat
    lockctl --endpoints "$endpoint" metrics | awk '{ v[$1] = $2 } END {
      print v["lockd_client_received_frames_total"], v["lockd_peer_received_frames_total"],
        v["lockd_peer_received_bytes_total"] / 1024 }'
  done
}

for groups in 1 3; do
  up real 3 1
  [ "$groups" = 1 ] || add_groups real "$groups" all
  for clients in 15 30 60 120; do
    counters real >"$directory/before"
    load real "$clients" "$groups" >/dev/null
    counters real | paste "$directory/before" - | awk '{ print $5 - $1, $6 - $2, $7 - $3, $8 - $4 }' \
      >>"$directory/measured"
  done
  down real
done
read -r request message kib off < <(awk '
  function det(a, b, c) {
    return m[1, a] * (m[2, b] * m[3, c] - m[2, c] * m[3, b]) - m[1, b] * (m[2, a] * m[3, c] - m[2, c] * m[3, a]) \
         + m[1, c] * (m[2, a] * m[3, b] - m[2, b] * m[3, a])
  }
  { for (i = 1; i <= 3; ++i) x[NR, i] = $(i + 1) / $1
    for (i = 1; i <= 3; ++i) { m[i, 4] += x[NR, i]; for (j = 1; j <= 3; ++j) m[i, j] += x[NR, i] * x[NR, j] } }
  END { all = det(1, 2, 3); a = det(4, 2, 3) / all; b = det(1, 4, 3) / all; c = det(1, 2, 4) / all
        for (n = 1; n <= NR; ++n) off += (a * x[n, 1] + b * x[n, 2] + c * x[n, 3] - 1) ^ 2
        printf "%.0f %.0f %.0f %.0f\n", a * 1000, b * 1000, c * 1000, 100 * sqrt(off / NR) }' "$directory/measured")
printf 'a request costs %d ns, a message of a server %d ns, and each KiB of it %d ns; off by %d %% (root mean square)\n' \
  "$request" "$message" "$kib" "$off"

# simulate SERVERS CLIENTS GROUPS: prints pairs per second, the median of three seeds. The clients start after the
# leaders have spread.
simulate() {
  local seed groups=''
  [ "$3" = 1 ] || groups=", \"groups\": {\"spread\": $3, \"replicas\": 3}"
  cat >"$directory/scale.json" <<JSON
{"raftsim": 1, "name": "scale",
 "cluster": {"servers": $1, "clients": $2, "cpu": "${request}ns",
             "peer_cpu": "${message}ns", "peer_cpu_per_kib": "${kib}ns"$groups},
 "network": {"latency": "100us"}, "disk": {"latency": "200us"},
 "workload": [{"clients": "all", "program": "pairs", "keys": $2, "ttl": "15s", "begin": "25s"}],
 "timeline": [{"at": "25400ms", "do": "heal"}],
 "checks": [{"linearizable": "*"}, {"converge_within": "20s"}], "limits": {"sim": "46s"}}
JSON
  for seed in 1 2 3; do
    raftsim run "$directory/scale.json" --seeds "$seed" --output json >"$directory/run" ||
      { cat "$directory/run" >&2; return 1; }
    jq -s '[.. | .pairs? // empty] | max * 5' "$directory/run"
  done | median
}

printf '%8s %8s %18s %24s\n' servers clients 'a group for each' 'one group, three servers'
for servers in ${SERVERS:-3 5 10 20 50 100}; do
  several=$(simulate "$servers" $((10 * servers)) "$servers")
  one=$(simulate 3 $((10 * servers)) 1)
  printf '%8d %8d %18d %24d\n' "$servers" $((10 * servers)) "$several" "$one"
done | tee "$directory/table"
awk -f "$root/tests/bench/scale.awk" "$directory/table" >"$picture"
echo "the picture is $picture"
