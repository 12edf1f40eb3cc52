#!/usr/bin/env bash
# Measures the wall time and page faults of one command under a lock, for several tools interleaved in one run.
#
#   tests/bench/one_shot.sh [ROUNDS] [DIR...]     ROUNDS=60, ONLY="lockd etcd redis"
#
# Each DIR has the lockd and lockctl of another build, such as build/released/0.7.0/bin, which gets its own servers and
# rows. The Redis row is a typical scripted lock: SET NX PX, the command, and compare-and-delete by EVAL. Every lock
# except those of flock and Redis is durable on a majority of three servers before the command starts.
. "$(dirname "$0")/systems.sh"
rounds=${ROUNDS:-60}
if [[ ${1:-} =~ ^[0-9]+$ ]]; then rounds=$1; shift; fi
require_count ROUNDS "$rounds"
choose_systems 'lockd etcd redis' "$@"
require 'bench one-shot' command_times flock
start_systems

true=$(type -P true)
rows=(--row '`flock FILE true`' "$(type -P flock)" "$directory/flock.lock" "$true" --row '`true`' "$true")

add_lockd_rows() {
  local suffix=${labels[$1]#lockd}
  local lockctl=("LOCKD_ENDPOINTS=${addresses[$1]}" "XDG_CACHE_HOME=$directory/$1/cache" "${programs[$1]}/lockctl")
  suffix=${suffix:+ (${suffix# })}
  rows+=(--row "\`lockctl run x -- true\`$suffix" "${lockctl[@]}" run x -- "$true")
  rows+=(--row "\`lockctl flock FILE true\`$suffix" "${lockctl[@]}" flock "$directory/$1.lock" "$true")
  rows+=(--row "\`lockctl acquire\` with \`release\`$suffix" "${lockctl[@]}" acquire y
    --then "${lockctl[@]}" release y --token '{output}'
    --row "\`lockctl once NEW_NAME -- true\`$suffix" "${lockctl[@]}" once 'job/{round}' -- "$true")
}

add_etcd_row() {
  rows+=(--row '`etcdctl lock x true`' "ETCDCTL_ENDPOINTS=${addresses[etcd]}" "$(type -P etcdctl)" lock x "$true")
}

# redis-cli succeeds even if SET is refused, so the script reports that as an error.
add_redis_row() {
  local cli=("$(type -P redis-cli)" -e -p "$port")
  local release="if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end
    return redis.error_reply('the lock was not held')"
  rows+=(--row 'two calls of `redis-cli` around `true`' "${cli[@]}" SET x '{round}' NX PX 15000
    --then "$true" --then "${cli[@]}" EVAL "$release" 1 x '{round}')
}

for system in "${systems[@]}"; do
  case $system in
    lockd*) add_lockd_rows "$system" ;;
    *) "add_${system}_row" ;;
  esac
done
(cd "$directory" && command_times "$rounds" "${rows[@]}" </dev/null >medians 2>errors)
check_servers

echo "Medians of $rounds interleaved rounds." $(describe_setup)
printf '\n| command | time | page faults | ratio to flock |\n|---|---|---|---|\n'
awk -F '\t' 'NR == 1 { flock = $2 } { printf "| %s | %.2f ms | %d | %.2f |\n", $1, $2, $3, $2 / flock }' \
  "$directory/medians"
