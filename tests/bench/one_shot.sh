#!/usr/bin/env bash
# Measures the wall time and page faults of one command under a lock, for several tools interleaved in one run.
#
#   tests/bench/one_shot.sh [ROUNDS] [DIR...]     ROUNDS=60, ONLY="lockd etcd redis", DELAY=5ms, SCRIPTS=0
#
# Each DIR has the lockd and lockctl of another build, such as build/released/0.7.0/bin, which gets its own servers and
# rows. The Redis row is a typical scripted lock: SET NX PX, the command, and compare-and-delete by EVAL. Every lock
# except those of flock and Redis is durable on a majority of three servers before the command starts.
# A second table has lockctl alone, with DELAY added to every round trip of its clients and servers; DELAY=0 omits it.
# SCRIPTS other scripts hold a lock each with --while-pid during both.
. "$(dirname "$0")/systems.sh"
rounds=${ROUNDS:-60} delay=${DELAY:-5ms} scripts=${SCRIPTS:-0}
if [[ ${1:-} =~ ^[0-9]+$ ]]; then rounds=$1; shift; fi
require_count ROUNDS "$rounds"
[ "$scripts" = 0 ] || require_count SCRIPTS "$scripts"
choose_systems 'lockd etcd redis' "$@"
require 'bench one-shot' command_times flock
start_systems

true=$(type -P true)
rows=(--row '`flock FILE true`' "$(type -P flock)" "$directory/flock.lock" "$true" --row '`true`' "$true")

# add_lockd_rows SYSTEM CLUSTER: the row of `run` comes first, because the others are compared with it.
add_lockd_rows() {
  local suffix=${labels[$1]#lockd} program=${programs[$1]}/lockctl
  local variables=("LOCKD_ENDPOINTS=${addresses[$2]}" "XDG_CACHE_HOME=$directory/$2/cache")
  local lockctl=("${variables[@]}" "$program")
  suffix=${suffix:+ (${suffix# })}
  rows+=(--row "\`lockctl run x -- true\`$suffix" "${lockctl[@]}" run x -- "$true")
  rows+=(--row "\`lockctl flock FILE true\`$suffix" "${lockctl[@]}" flock "$directory/$2.lock" "$true")
  rows+=(--row "\`lockctl acquire\` with \`release\`$suffix" "${lockctl[@]}" acquire y
    --then "${lockctl[@]}" release y --token '{output}'
    --row "\`lockctl acquire --while-pid\` with \`release\`$suffix" "${lockctl[@]}" acquire --while-pid '{pid}' z
    --then "${lockctl[@]}" release z
    --row "\`lockctl acquire --while-pid\` with \`release\` in bash$suffix" "${variables[@]}" "$BASH"
    -c '"$0" acquire --while-pid $$ s && "$0" release s && :' "$program"
    --row "\`lockctl once NEW_NAME -- true\`$suffix" "${lockctl[@]}" once 'job/{round}' -- "$true"
    --row "\`lockctl status NAME\`$suffix" "${lockctl[@]}" status set
    --row "\`lockctl kv put\`$suffix" "${lockctl[@]}" kv put key 1
    --row "\`lockctl kv get\`$suffix" "${lockctl[@]}" kv get key)
  env "${lockctl[@]}" status set --set done >/dev/null
  env "${lockctl[@]}" kv put key 1 >/dev/null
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

# The scripts end with this one, which has the only descriptor that can write to their input.
start_scripts() {
  local script
  mkfifo "$directory/scripts" "$directory/tokens"
  exec 7<>"$directory/tokens" 8<>"$directory/scripts"
  for ((script = 0; script < scripts; ++script)); do
    LOCKD_ENDPOINTS=${addresses[lockd0]} "$BASH" -c 'lockctl acquire --while-pid $$ -t 1h "other/$0" || echo; read -r' \
      "$script" <"$directory/scripts" >&7 2>/dev/null 8>&- &
    disown
    read -r -t 30 -u 7 && [ -n "$REPLY" ] || fail "script $script has not acquired its lock"
  done
}

measure() { (cd "$directory" && command_times "$rounds" "${rows[@]}" </dev/null >"$1" 2>errors 7>&- 8>&-); }

print_table() {
  printf '\n| command | time | page faults | ratio to flock | ratio to run |\n|---|---|---|---|---|\n'
  awk -F '\t' 'NR == 1 { flock = $2 } /^`lockctl run/ { run = $2 }
    { to_run = /^`lockctl/ ? sprintf("%.2f", $2 / run) : "" }
    { printf "| %s | %.2f ms | %d | %.2f | %s |\n", $1, $2, $3, $2 / flock, to_run }' "$directory/$1"
}

for system in "${systems[@]}"; do
  case $system in
    lockd*) add_lockd_rows "$system" "$system" ;;
    *) "add_${system}_row" ;;
  esac
done
[ "$scripts" = 0 ] || is_chosen lockd0 || die 64 'SCRIPTS needs lockd in ONLY'
start_scripts
measure medians

rows=(--row '`flock FILE true`' "$(type -P flock)" "$directory/flock.lock" "$true")
for system in "${systems[@]}"; do
  [[ $system = lockd* && $delay != 0 ]] || continue
  mkdir "$directory/slow-$system"
  addresses[slow-$system]=$(PATH=${programs[$system]}:$PATH in_cluster "slow-$system" -q dev up --dir . --servers 3 \
    --faults 7>&- 8>&-)
  PATH=${programs[$system]}:$PATH in_cluster "slow-$system" -q dev delay "$delay" all
  add_lockd_rows "$system" "slow-$system"
done
[ "${#rows[@]}" = 5 ] || measure delayed
check_servers
# A renewer whose cluster is gone would try to release its lock for an hour.
exec 8>&-
has_no_scripts() { [ -z "$(in_cluster lockd0 ls other/)" ]; }
[ "$scripts" = 0 ] || eventually 60 has_no_scripts

echo "Medians of $rounds interleaved rounds, beside $scripts other scripts." $(describe_setup)
print_table medians
[ ! -e "$directory/delayed" ] || { printf '\nWith a delay of %s:\n' "$delay"; print_table delayed; }
