#!/usr/bin/env bash
# Runs beside.py, which compares what lockd and Redis do with the same commands and scripts.
#
#   tests/redis/beside.sh [SEEDS]     default: 10 seeds of 5,000 commands each, and then 200 commands to a follower
#
# Requires lockd and lockctl on PATH, and redis-server 7.0.
# Exit code: 0 if all replies match, 1 otherwise.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
seeds=${1:-10}
[[ $seeds =~ ^[1-9][0-9]*$ ]] || die 64 "SEEDS must be a positive integer, not '$seeds'"
require 'redis beside' lockd lockctl redis-server redis-cli /usr/bin/python3
set_up
cd "$directory"
endpoints=$(lockctl -q dev up --dir . --servers 3 --redis)
IFS=, read -r leader follower _ <<<"${endpoints//127.0.0.1:/}"
lockctl -q transfer 1
choose_ports
start redis redis-server --bind 127.0.0.1 --port "$port" --save "" --appendonly no --notify-keyspace-events AE
eventually 10 redis-cli -p "$port" ping
# LOCKD_PORT SEED [COMMANDS]
compare() { /usr/bin/python3 "$root/tests/redis/beside.py" "$1" "$port" "${@:2}" || code=1; }
code=0
for ((seed = 1; seed <= seeds; ++seed)); do compare "$leader" "$seed"; done
# A follower sends a command's events up to a heartbeat later, so 5,000 commands would take five minutes.
compare "$follower" $((seeds + 1)) 200
exit $code
