#!/usr/bin/env bash
# Moves records and keys between two groups of three servers while 16 clients acquire and release their own locks.
#
#   tests/bench/moves.sh [RECORDS [KEYS]]    100,000 each; PARTS="others all kills"
#
#   others     moves the records and keys back and forth twice; the clients' names stay
#   all        moves all names, also the clients'
#   kills      does that while one server after another gets SIGKILL, once a second
#   upgrade    stops the servers of OLD_BIN in the middle of a move of the keys, and starts this version
set -euo pipefail
. "$(dirname "$0")/clusters.sh"
records=${1:-100000} keys=${2:-100000}
base=$((20000 + RANDOM % 1000 * 10))
export LOCKD_ENDPOINTS=127.0.0.1:$((base + 1)),127.0.0.1:$((base + 2)),127.0.0.1:$((base + 3))
cd "$folder"
kill_server() {
  local pid
  pid=$(<"pid$1")
  kill -KILL "$pid"
  while kill -0 "$pid" 2>/dev/null; do sleep 0.02; done
}
kill_all() { for server in 1 2 3; do [ ! -e "pid$server" ] || kill_server "$server" 2>/dev/null || :; done; }
trap 'touch stop; wait; kill_all; cd /; rm -rf "$folder"' EXIT

# start SERVER [PROGRAM]
start() {
  ("${2:-lockd}" --data "data$1" --listen "127.0.0.1:$((base + $1))" --bootstrap "$LOCKD_ENDPOINTS" >>"log$1" 2>&1 &
    echo $! >"pid$1")
}

fill() {
  local first
  kill_all
  rm -rf data?
  for server in 1 2 3; do start "$server" "$@"; done
  until lockctl kv put ready yes >/dev/null 2>&1; do sleep 0.1; done
  lockctl kv rm ready >/dev/null
  lockctl -q limits records=4000000 >/dev/null
  "$root/build/release/records_bench" "$LOCKD_ENDPOINTS" "$records" >/dev/null
  for ((first = 1; first <= keys; first += 250)); do
    lockctl kv txn "{\"then\": [$(seq -s, -f '{"put": "k%07.0f", "value": "value"}' "$first" \
      $((first + 249 < keys ? first + 249 : keys)))]}" >/dev/null
  done
  lockctl -q groups add
}

verify() {
  local found_keys found_records
  found_keys=$(lockctl kv ls | wc -l) found_records=$(lockctl ls service/ -o json | wc -l)
  [ "$found_keys $found_records" = "$keys $records" ] ||
    { echo "$found_keys of $keys keys and $found_records of $records records are left" >&2; exit 1; }
}

# Prints the highest value of a field of /proc/PID/status, in MiB.
memory() {
  for server in 1 2 3; do awk -v field="$1:" '$1 == field { print int($2 / 1024) }' "/proc/$(<"pid$server")/status"; done |
    sort -n | tail -1
}

# measure LABEL PREFIX...
measure() {
  local label=$1 before from load to prefix
  shift
  before=$(memory VmRSS)
  rm -f stop results
  (until [ -e stop ]; do lockctl --output result bench --clients 16 --warmup 1ms --secs 3s >>results || :; done) &
  load=$!
  sleep 1
  from=$EPOCHREALTIME
  for to in 1 0 1 0; do
    for prefix; do lockctl -q groups move "$prefix" "$to"; done
  done
  printf '%-8s %5.1f s per move, ' "$label" "$(awk "BEGIN { print ($EPOCHREALTIME - $from) / 4 }")"
  touch stop
  wait "$load"
  wait
  sed 's/^RESULT //' results | jq -rjs '"\(map(.n) | add) pairs, \(map(.failed + .unknown) | add) failed, " +
    "the longest took \(map(.pair_max_us) | max / 1000 | round) ms, "'
  echo "memory per server $before MiB before and $(memory VmHWM) MiB at the peak"
  verify
}

others() { fill; measure others service/ kv:; }
all() { fill; measure all ''; }
kills() {
  fill
  rm -f stop
  (for ((i = 0; ; ++i)); do
    sleep 1
    [ ! -e stop ] || break
    kill_server $((i % 3 + 1))
    start $((i % 3 + 1))
    echo $((i + 1)) >kills
  done) &
  measure kills ''
  echo "         $(<kills) servers were killed"
}

upgrade() {
  fill "${OLD_BIN:?name the directory with the programs of 0.2.0}/lockd"
  "$OLD_BIN/lockctl" -q groups move kv: 1 2>/dev/null &
  until [ "$(lockctl groups -o json | jq -s '.[1].records')" -gt 0 ]; do :; done
  kill $!
  kill_all
  for server in 1 2 3; do start "$server" "$OLD_BIN/lockd"; done
  echo "upgrade  0.2.0 has stopped with $(lockctl groups -o json | jq -s '.[1].records') of $keys keys in group 1"
  for server in 1 2 3; do
    kill_server "$server"
    start "$server"
    until lockctl -q health >/dev/null 2>&1; do sleep 0.1; done
  done
  lockctl --timeout 1m kv put k0000001 new >/dev/null
  verify
  echo "         after the upgrade, group 1 has $(lockctl groups -o json | jq -s '.[1].records')"
}

for part in ${PARTS:-others all kills}; do "$part"; done
