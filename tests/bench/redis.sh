#!/usr/bin/env bash
# Measures lock-unlock pairs per second of Redis clients that use `SET NX PX` and the usual script. Three servers of
# `lockd --redis` alternate with one Redis that syncs its log before it replies. Prints medians.
#
#   tests/bench/redis.sh [ROUNDS]     three rounds; CLIENTS="1 16 64 256", SECONDS_EACH=4
#
# In the last row 64 clients contend for one lock. The second table has the time for 400 pipelined locks.
. "$(dirname "$0")/clusters.sh"
rounds=${1:-3}
[[ $rounds =~ ^[1-9][0-9]*$ ]] || die 64 "'$rounds' is no number of rounds"
require 'bench redis' redis-server redis-cli port_pairs python3
cd "$directory"

endpoints=$(lockctl -q dev up --dir . --servers 3 --redis)
choose_ports
start redis redis-server --bind 127.0.0.1 --port "$port" --save "" --appendonly yes --appendfsync always
eventually 10 redis-cli -p "$port" ping

# CLIENTS WORKLOAD ADDRESSES
pairs() { port_pairs redis "$3" "$2" "$1" 0 "${SECONDS_EACH:-4}" | jq -e .per_s; }
# NAME CLIENTS WORKLOAD
row() {
  for ((round = 0; round < rounds; ++round)); do
    pairs "$2" "$3" "$endpoints" >>"lockd.$1"
    pairs "$2" "$3" 127.0.0.1:$port >>"redis.$1"
  done
  awk -v c="$1" -v l="$(median <"lockd.$1")" -v r="$(median <"redis.$1")" \
    'BEGIN { if (l + 0 == 0 || r + 0 == 0) exit 1; printf "%-8s %9.0f %9.0f %6.2f\n", c, l, r, l / r }'
}
printf '%-8s %9s %9s\n' clients lockd/s Redis/s
for clients in ${CLIENTS:-1 16 64 256}; do row "$clients" "$clients" uncontended; done
row 64:1 64 contended

printf '\n%-8s %11s %9s %9s\n' command connections 'lockd ms' 'Redis ms'
for command in set script; do
  for ((round = 0; round < 3 * rounds; ++round)); do
    for connections in 1 40; do
      python3 "$root/tests/bench/redis_burst.py" "$endpoints" $connections $command >>"lockd.$command$connections"
      python3 "$root/tests/bench/redis_burst.py" 127.0.0.1:$port $connections $command >>"redis.$command$connections"
    done
  done
  for connections in 1 40; do
    printf '%-8s %11s %9.1f %9.1f\n' $command $connections "$(median <"lockd.$command$connections")" \
      "$(median <"redis.$command$connections")"
  done
done
