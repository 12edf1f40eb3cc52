#!/usr/bin/env bash
# Prints the table of protocols in docs/performance.md: pairs over the native protocol, HTTP and Redis on one cluster,
# as medians of alternating rounds. Each driver has one thread, and each client its own connection and lock.
#
#   tests/bench/protocols.sh [DIR...]     also for the lockd in each DIR; ROUNDS=5 SECS=2 CLIENTS=64
#
# A native client that reaches a follower reconnects to the leader. HTTP and Redis requests are forwarded.
. "$(dirname "$0")/systems.sh"
rounds=${ROUNDS:-5} seconds=${SECS:-2} clients=${CLIENTS:-64}
require_count 'ROUNDS, SECS and CLIENTS' "$rounds" "$seconds" "$clients"
require 'bench protocols' port_pairs
choose_systems lockd "$@"
start_systems --http --redis
rows=(endpoint.leader http.leader redis.leader http.follower redis.follower)

# measure SYSTEM FIELD ROLE: FIELD names the address in the output of `dev status`. Prints the result as JSON.
measure() {
  local address
  address=$(in_cluster "$1" --output json dev status | jq -ser "first(.[] | select(.role == \"$3\")).$2")
  if [ "$2" = endpoint ]; then
    in_cluster "$1" --output json bench --clients "$clients" --warmup 1s --secs "${seconds}s"
  else
    port_pairs "$2" "${address#http://}" uncontended "$clients" 1 "$seconds" ${server_pids[$1]}
  fi
}

for ((round = 1; round <= rounds; ++round)); do
  for system in "${systems[@]}"; do
    for row in "${rows[@]}"; do
      measure "$system" "${row%.*}" "${row#*.}" >>"$directory/$system.$row" || fail "${labels[$system]} failed at $row"
    done
  done
  check_servers
  mapfile -t rows < <(printf '%s\n' "${rows[@]}" | tac)
done

echo "Medians of $rounds alternating rounds of $seconds s with $clients clients." $(describe_setup)
echo
echo '| system | protocol | server | pairs/s | of the native protocol | server CPU per pair | spread |'
echo '|---|---|---|---|---|---|---|'
for system in "${systems[@]}"; do
  for row in endpoint.leader {http,redis}.{leader,follower}; do
    jq -rs --arg system "${labels[$system]}" --arg row "$row" --slurpfile native "$directory/$system.endpoint.leader" "
      $table_functions"'
      ($row | split(".")) as [$field, $role] | median(.per_s) as $rate
      | [$system, {endpoint: "native", http: "HTTP", redis: "Redis"}[$field], $role, ($rate | grouped),
         ($rate / ($native | median(.per_s)) * 100 | round) / 100, "\(median(.srv_cpu_us_per_op) | grouped) µs", spread]
      | row' "$directory/$system.$row"
  done
done
