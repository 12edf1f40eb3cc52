#!/usr/bin/env bash
# Runs five Redis client libraries, each through its own Sentinel support, against three servers on an isolated network
# while the master is killed, paused and partitioned. harness.py describes the method.
#
#   tests/redis/sentinel/run.sh [FAULTS [CLIENT...]]     default: 60 faults and every client
#
# Requires lockd, lockctl, redis-cli and python3 on PATH. These variables locate the clients:
#
#   redis-py   REDIS_PYTHON         Python that can import redis (default: /usr/bin/python3)
#   ioredis    NODE_PATH            node_modules directory that contains ioredis
#   redsync    REDSYNC_MODULE       Directory of a Go module that requires github.com/redis/go-redis/v9 and
#                                   github.com/go-redsync/redsync/v4
#   jedis      JEDIS_CLASSPATH      Class path of Jedis and its dependencies
#   redisson   REDISSON_CLASSPATH   Class path of Redisson and its dependencies
#
# Exit code: 0 every client passed, 1 a check failed, 64 usage error, 69 a client or program is missing and no check
# failed, 77 skipped because this user may not create networks.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
faults=${1:-60}
[[ $faults =~ ^[1-9][0-9]{0,3}$ ]] || { echo "sentinel: FAULTS must be from 1 to 9999, not '$faults'" >&2; exit 64; }
clients=("${@:2}")
[ ${#clients[@]} != 0 ] || clients=(redis-py ioredis redsync jedis redisson)
for client in "${clients[@]}"; do
  [[ $client =~ ^(redis-py|ioredis|redsync|jedis|redisson)$ ]] ||
    { echo "sentinel: unknown client '$client'; use redis-py, ioredis, redsync, jedis or redisson" >&2; exit 64; }
done
for program in lockd lockctl redis-cli python3 ip unshare; do
  command -v $program >/dev/null || { echo "sentinel: $program is not on PATH; run ./dev redis sentinel" >&2; exit 69; }
done

# All started processes and the network end with the first process of these namespaces.
isolated=(unshare --net --mount --pid --fork --kill-child --mount-proc)
[ "$(id -u)" = 0 ] || isolated+=(--user --map-root-user)
"${isolated[@]}" ip link add probe type bridge 2>/dev/null ||
  { echo "sentinel: skipped: this user cannot create network namespaces" >&2; exit 77; }

directory=$(mktemp -d "${TMPDIR:-/tmp}/redis-sentinel.XXXXXX")
harness=
# unshare ignores SIGINT and SIGTERM.
trap '[ -z "$harness" ] || { kill -9 "$harness" && wait "$harness"; } 2>/dev/null || :; rm -rf "$directory"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
unset "${!LOCKD_@}"
export LOCKCTL_CONFIG=none

# These functions set `worker` to the command of a client's worker. They fail if the library is missing.
java_worker() { # CLASS VARIABLE
  [ -n "${!2:-}" ] || { echo "$2 is not set"; return 1; }
  worker=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$directory:${!2}" "$1")
  javac -proc:none -d "$directory" -cp "${!2}" "$here/$1.java"
}
prepare() { # CLIENT
  case $1 in
    redis-py)
      worker=("${REDIS_PYTHON:-/usr/bin/python3}" "$here/redis_py_worker.py")
      "${worker[0]}" -c 'import redis.sentinel' ;;
    ioredis)
      worker=(node "$here/ioredis_worker.js")
      (cd "$here" && node -e 'require("ioredis")' 2>/dev/null) ||
        { echo "node cannot load ioredis; set NODE_PATH"; return 1; } ;;
    redsync)
      [ -n "${REDSYNC_MODULE:-}" ] || { echo "REDSYNC_MODULE is not set"; return 1; }
      worker=("$directory/redsync_worker")
      (cd "$REDSYNC_MODULE" && go build -o "${worker[0]}" "$here/redsync_worker.go") ;;
    jedis) java_worker JedisWorker JEDIS_CLASSPATH ;;
    redisson) java_worker RedissonWorker REDISSON_CLASSPATH ;;
  esac
}

code=0 workers=() missing=()
for client in "${clients[@]}"; do
  if prepare "$client" >"$directory/prepare.log" 2>&1; then
    workers+=("$client=${worker[*]@Q}")
  else
    sed "s/^/sentinel: $client: /" "$directory/prepare.log" >&2
    missing+=("$client")
  fi
done
if [ ${#workers[@]} != 0 ]; then
  "${isolated[@]}" python3 "$here/harness.py" "$directory" "$faults" "${workers[@]}" &
  harness=$!
  wait "$harness" || code=1
  harness=
fi
if [ $code != 0 ]; then
  trap - EXIT
  echo "sentinel: the logs are in $directory" >&2
fi
if [ ${#missing[@]} != 0 ]; then
  echo "NOT RUN: ${missing[*]}"
  [ $code != 0 ] || code=69
fi
exit $code
