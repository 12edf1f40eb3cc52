#!/usr/bin/env bash
# record_data.sh BIN ARCHIVE: runs the lockd and lockctl of a release, in the directory BIN, to write the data that
# tests/released/README.md lists, and packs it into ARCHIVE (.tar.xz). Every server is ended by SIGKILL.
set -euo pipefail
[ $# = 2 ] || { echo 'usage: record_data.sh BIN ARCHIVE' >&2; exit 64; }
PATH=$(realpath "$1"):$PATH
archive=$(realpath "$2")
work=$(mktemp -d)
servers=()
trap 'stop; rm -rf "$work"' EXIT
mkdir "$work/data"
cd "$work/data"
export HOME=$work XDG_CACHE_HOME=$work LOCKD_ENDPOINTS

# start DIRECTORY…: a cluster with one server for each. The first also serves Redis clients, if the release can.
start() {
  local data server port=7611 redis=()
  LOCKD_ENDPOINTS=$(seq -s, -f 127.0.0.1:%g $port $((port + $# - 1)))
  if has kv; then redis=(--redis 127.0.0.1:7610); fi
  for data; do
    lockd --data "$data" --listen "127.0.0.1:$port" --bootstrap "$LOCKD_ENDPOINTS" --snapshot-entries 25 \
      "${redis[@]}" 2>>"$work/log" &
    servers+=($!)
    port=$((port + 1)) redis=()
  done
  until lockctl -q --timeout 1s health >/dev/null 2>&1; do
    for server in "${servers[@]}"; do kill -0 "$server" || { cat "$work/log" >&2; exit 1; }; done
  done
}
stop() {
  [ ${#servers[@]} = 0 ] || { kill -KILL "${servers[@]}"; wait "${servers[@]}"; } 2>/dev/null || :
  servers=()
}
has() { lockctl --help | grep -E "^ +$1 " >/dev/null; }

write_names() {
  lockctl acquire -t 20h build/linux --note 'a note' >/dev/null
  lockctl acquire -t 20h docs:s >/dev/null
  lockctl acquire -t 20h docs:s >/dev/null
  lockctl acquire -t 20h -S 3 licence >/dev/null
  lockctl acquire -t 20h release/a,release/b >/dev/null
  for n in 1 2 3; do lockctl status "test/$n" --set done --code "$n" --value "result $n" >/dev/null; done
  lockctl once report -- echo '42 rows' >/dev/null
  lockctl -q once nightly -- false || [ $? = 1 ]
  lockctl acquire -t 200ms --lock-delay 1h delayed >/dev/null
  until lockctl --output json ls delayed | grep '"blocked_for_ms": *[0-9]' >/dev/null; do :; done
}
write_keys() {
  for n in 1 2 3; do lockctl kv put "config/$n" "value $n" >/dev/null; done
  lockctl kv put expiring soon --ttl 20h >/dev/null
  for n in 1 2 3; do lockctl kv next counter >/dev/null; done
  printf '%s\n' 'SET bytes "\xff\x00\x80"' 'SET redis-lock me NX PX 72000000' 'HSET hash a 1 b 2' 'RPUSH list x y z' \
    'SADD set m n' 'ZADD zset 1 one 2 two' | redis-cli -p 7610 >/dev/null
}
write_pools_and_jobs() {
  lockctl -q pool add rigs rig1 rig2 rig3 --label gpu=a100
  lockctl -q pool drain rigs rig3 --reason 'fan is broken'
  lockctl acquire -t 20h --pool rigs >/dev/null
  lockctl -q once --every day --zone UTC import -- true
}
write_all() {
  write_names
  if has kv; then write_keys; fi
  if has pool; then write_pools_and_jobs; fi
}
describe() {
  lockctl --output json ls >"$1.names.jsonl"
  has kv || return 0
  lockctl --output json kv ls -l >"$1.keys.jsonl"
  lockctl -q backup "$1.backup"
}

# tear FOLDER: moves 2,000 keys while a transaction writes the first and the last, until the servers abort.
tear() {
  local first n=0
  lockctl -q groups add
  for first in $(seq 1 250 2000); do
    lockctl kv txn "{\"then\": [$(seq -s, -f '{"put": "k%05g", "value": "old"}' "$first" $((first + 249)))]}" >/dev/null
  done
  (for _ in $(seq 200); do lockctl --timeout 2s groups move kv: 1 && lockctl --timeout 2s groups move kv: 0 || break; done) 2>/dev/null &
  while ((++n <= 10000)) && lockctl --timeout 2s kv txn \
    "{\"then\": [{\"put\": \"k00001\", \"value\": \"$n\"}, {\"put\": \"k02000\", \"value\": \"$n\"}]}" >/dev/null 2>&1; do
    echo "$n" >"$1/acknowledged"
  done
  wait $!
  ! lockctl -q --timeout 1s health >/dev/null 2>&1
}

start one
write_all
describe one
stop
if has kv; then
  start groups
  write_all
  lockctl -q groups split m
  lockctl -q groups split e
  describe groups
  stop
fi
if [[ $(lockd --version) = *' 0.2.0'* ]]; then
  mkdir torn torn-of-three
  start torn/s1
  tear torn
  stop
  start torn-of-three/s{1,2,3}
  tear torn-of-three
  stop
  rm -r torn-of-three/s{2,3}
fi
tar --owner=0 --group=0 --numeric-owner -c -- * | xz -9e >"$archive"
