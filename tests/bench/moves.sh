#!/usr/bin/env bash
# Moves records and keys between two groups of three servers while 16 clients acquire and release their own locks.
#
#   tests/bench/moves.sh [RECORDS [KEYS]]    100,000 each; PARTS="others all kills"
#
#   others     moves the records and keys back and forth twice; the clients' names stay
#   all        moves all names, also the clients'
#   kills      does that while one server after another gets SIGKILL, each when the one before has caught up
. "$(dirname "$0")/clusters.sh"
records=${1:-100000} keys=${2:-100000}
PATH=$PATH:$root/build/release
require 'bench moves' records_bench
choose_ports
export LOCKD_ENDPOINTS=$(address 1 2 3)
cd "$directory"

start_server() { start_lockd "$1" lockd --members "$LOCKD_ENDPOINTS"; }

fill() {
  local first
  [ ! -d data1 ] || crash server{1,2,3}
  rm -rf data?
  for server in 1 2 3; do start_server "$server"; done
  eventually 30 lockctl kv put ready yes
  lockctl kv rm ready >/dev/null
  lockctl -q limits records=4000000 >/dev/null
  records_bench "$LOCKD_ENDPOINTS" "$records" >/dev/null
  for ((first = 1; first <= keys; first += 250)); do
    lockctl kv txn "{\"then\": [$(seq -s, -f '{"put": "k%07.0f", "value": "value"}' "$first" \
      $((first + 249 < keys ? first + 249 : keys)))]}" >/dev/null
  done
  lockctl -q groups add
}

verify() {
  local found_keys found_records
  found_keys=$(lockctl kv ls | wc -l)
  found_records=$(lockctl ls service/ -o json | wc -l)
  [ "$found_keys $found_records" = "$keys $records" ] ||
    die 1 "$found_keys of $keys keys and $found_records of $records records are left"
}

# Prints the highest value of a field of /proc/PID/status, in MiB.
memory() {
  for server in 1 2 3; do
    awk -v field="$1:" '$1 == field { print int($2 / 1024) }' "/proc/${pids[server$server]}/status"
  done | sort -n | tail -1
}

# move_around LABEL PREFIX...
move_around() {
  local from=$EPOCHREALTIME to prefix
  for to in 1 0 1 0; do
    for prefix in "${@:2}"; do lockctl -q groups move "$prefix" "$to"; done
  done
  printf '%-8s %5.1f s per move, ' "$1" "$(awk "BEGIN { print ($EPOCHREALTIME - $from) / 4 }")"
}
# A failed request is counted in the results.
repeat_load() {
  until [ -e stop ]; do lockctl --output result bench --clients 16 --warmup 1ms --secs 3s >>results || :; done
}
load_has_begun() { lockctl --output json ls bench/ | json_is true; }

# measure LABEL PREFIX...: with the label `kills`, sets `killed` to the number of servers that it has killed.
measure() {
  local before mover
  before=$(memory VmRSS) killed=0
  rm -f stop results
  start load repeat_load
  eventually 30 load_has_begun
  move_around "$@" &
  mover=$!
  while [ "$1" = kills ] && kill -0 "$mover" 2>/dev/null; do
    crash server$((killed % 3 + 1))
    start_server $((killed++ % 3 + 1))
    eventually 60 lockctl -q health
  done
  wait "$mover"
  touch stop
  wait "${pids[load]}"
  sed 's/^RESULT //' results | jq -rjs '"\(map(.n) | add) pairs, \(map(.failed + .unknown) | add) failed, " +
    "the longest took \(map(.pair_max_us) | max / 1000 | round) ms, "'
  echo "memory per server $before MiB before and $(memory VmHWM) MiB at the peak"
  verify
}

others() { fill; measure others service/ kv:; }
all() { fill; measure all ''; }
kills() {
  fill
  measure kills ''
  echo "         $killed servers were killed"
}

for part in ${PARTS:-others all kills}; do "$part"; done
