#!/usr/bin/env bash
# Prints the table of throughput, latency and server CPU in docs/performance.md, as medians of alternating rounds.
#
#   tests/bench.sh [DIR...]
#
# Each DIR has the lockd and lockctl of another build, such as build/released/0.7.0/bin, which gets its own servers and
# rows. If any request fails or a server ends, the script fails and prints no table. These variables shorten a run:
#
#   ROUNDS=3  SECS=2  WARMUP=1       the rounds, and the measured and the preceding seconds of each row in a round
#   CLIENTS="1 16 64 256"            the clients that each have their own lock
#   CONTENDERS=64  READERS=64        the clients that share one lock, and those that only read; empty for no such rows
#   ONLY="lockd etcd redis floor"    the systems
. "$(dirname "$0")/bench/systems.sh"
rounds=${ROUNDS:-3} seconds=${SECS:-2} warmup=${WARMUP:-1}
require_count ROUNDS "$rounds"
[[ $seconds,$warmup =~ ^[0-9]+(\.[0-9]+)?,[0-9]+(\.[0-9]+)?$ ]] || die 64 'SECS and WARMUP must be numbers of seconds'
choose_systems 'lockd etcd redis floor' "$@"

# A load is WORKLOAD:CLIENTS.
loads=()
for clients in ${CLIENTS-1 16 64 256}; do loads+=("uncontended:$clients"); done
for clients in ${CONTENDERS-64}; do loads+=("contended:$clients"); done
for clients in ${READERS-64}; do loads+=("read:$clients"); done
require_count clients "${loads[@]#*:}"

# Debian's packages have all the sources, so Go downloads nothing. etcd 3.5 has renamed the client's directory.
build_etcd_pairs() {
  local sources=/usr/share/gocode client=clientv3
  require bench go
  [ -d "$sources/src/go.etcd.io/etcd/$client" ] || client=client/v3
  [ -d "$sources/src/go.etcd.io/etcd/$client" ] || die 69 'golang-etcd-server-dev is not installed; run ./dev bench'
  [ -d "$root/build/go-cache" ] || echo "bench: compiling etcd's client, which takes a minute the first time" >&2
  sed "s,etcd/clientv3,etcd/$client," "$root/tests/bench/etcd_pairs.go" >"$directory/etcd_pairs.go"
  (cd "$directory" && GO111MODULE=off GOFLAGS='' GOPATH=$sources GOCACHE=$root/build/go-cache go build etcd_pairs.go)
}

# measure SYSTEM WORKLOAD CLIENTS: prints the result as JSON.
measure() {
  case $1 in
    lockd*)
      PATH=${programs[$1]}:$PATH in_cluster "$1" --output json bench --workload "$2" --clients "$3" \
        --warmup "${warmup}s" --secs "${seconds}s"
      ;;
    etcd) "$directory/etcd_pairs" "${addresses[etcd]}" "$2" "$3" "$warmup" "$seconds" ${server_pids[etcd]} ;;
    redis) port_pairs redis "${addresses[redis]}" "$2" "$3" "$warmup" "$seconds" "${server_pids[redis]}" ;;
    floor) floor_pairs "$directory" "$3" "$warmup" "$seconds" ;;
  esac
}

# run_round SYSTEM...: appends a result to the file LOAD.SYSTEM for each. The floor has neither locks nor reads.
run_round() {
  local load system
  for load in "${loads[@]}"; do
    for system; do
      [[ $system != floor || $load = uncontended:* ]] || continue
      measure "$system" "${load%:*}" "${load#*:}" >"$directory/result" 2>"$directory/errors" &&
        json_is 'all(.per_s > 0 and .srv_cpu_us_per_op > 0 and (.failed + .unknown + .timed_out // 0) == 0)' \
          <"$directory/result" || fail "${labels[$system]} failed under the load $load. $(<"$directory/result")"
      check_servers
      # Clients with their own locks finish in bursts, so a shorter measurement may fall between two of those.
      [[ $load = contended:* ]] || json_is "all(.per_s * $seconds >= ${load#*:})" <"$directory/result" ||
        fail "${labels[$system]} finished less than one operation per client under the load $load; raise SECS"
      cat "$directory/result" >>"$directory/$load.$system"
    done
  done
}

# print_row CLIENTS LABEL FILE
print_row() {
  jq -rs --arg clients "$1" --arg system "$2" "$table_functions"'
    def ms:
      if . < 995 then (. / 10 | round) / 100 elif . < 9950 then (. / 100 | round) / 10 else . / 1000 | grouped end;
    [$clients, $system, (median(.per_s) | grouped), "\(median(.pair_p50_us) | ms) ms", "\(median(.pair_p99_us) | ms) ms",
     "\(median(.srv_cpu_us_per_op) | grouped) µs", spread] | row' "$3"
}

print_table() {
  local load system first label
  echo '| clients | system | pairs/s | median latency of a pair | p99 | server CPU per pair | spread |'
  echo '|---|---|---|---|---|---|---|'
  for load in "${loads[@]}"; do
    first=${load#*:}
    case $load in contended:*) first+=' on one lock' ;; read:*) first+=', reads instead of pairs' ;; esac
    for system in "${systems[@]}"; do
      [ -f "$directory/$load.$system" ] || continue
      label=${labels[$system]}
      [[ $system != redis || $load != contended:* ]] || label+=' (not FIFO)'
      print_row "$first" "$label" "$directory/$load.$system"
      first=''
    done
  done | sed 's/^|  |/| |/'
}

! is_chosen floor || require bench floor_pairs
! is_chosen redis || require bench port_pairs
! is_chosen etcd || build_etcd_pairs
ulimit -n "$(ulimit -Hn)"
start_systems
order=("${systems[@]}")
for ((round = 1; round <= rounds; ++round)); do
  echo "bench: round $round of $rounds" >&2
  run_round "${order[@]}"
  mapfile -t order < <(printf '%s\n' "${order[@]}" | tac)
done

echo "Medians of $rounds alternating rounds of $seconds s." $(describe_setup)
printf '%s\n\n' "The spread is the largest difference between a round's throughput and the median."
print_table
