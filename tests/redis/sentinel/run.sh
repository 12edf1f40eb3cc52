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
test_name=sentinel
. "$here/../../lib/cluster.sh"
faults=${1:-60}
[[ $faults =~ ^[1-9][0-9]{0,3}$ ]] || die 64 "FAULTS must be from 1 to 9999, not '$faults'"
clients=("${@:2}")
[ ${#clients[@]} != 0 ] || clients=(redis-py ioredis redsync jedis redisson)
for client in "${clients[@]}"; do
  [[ $client =~ ^(redis-py|ioredis|redsync|jedis|redisson)$ ]] ||
    die 64 "unknown client '$client'; use redis-py, ioredis, redsync, jedis or redisson"
done
require 'redis sentinel' lockd lockctl redis-cli python3 ip
require_namespaces --net ip link add probe type bridge
# Go keeps the user's settings and build cache.
go=(env "XDG_CONFIG_HOME=${XDG_CONFIG_HOME:-}" "XDG_CACHE_HOME=${XDG_CACHE_HOME:-}" go)
set_up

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
      (cd "$REDSYNC_MODULE" && "${go[@]}" build -o "${worker[0]}" "$here/redsync_worker.go") ;;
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
  wait $! || code=1
fi
if [ $code != 0 ]; then
  keep_directory=yes
  echo "sentinel: the logs are in $directory" >&2
fi
if [ ${#missing[@]} != 0 ]; then
  echo "NOT RUN: ${missing[*]}"
  [ $code != 0 ] || code=69
fi
exit $code
