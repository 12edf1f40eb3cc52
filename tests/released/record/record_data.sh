#!/usr/bin/env bash
# record_data.sh BIN ARCHIVE: lets the lockd and lockctl of a release, in the directory BIN, write the data that
# tests/released/README.md lists, and packs it into ARCHIVE (.tar.xz). Every server is ended by SIGKILL.
set -euo pipefail
[ $# = 2 ] || { echo 'usage: record_data.sh BIN ARCHIVE' >&2; exit 64; }
PATH=$(realpath "$1"):$PATH
archive=$(realpath "$2")
work=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill -KILL "$server" 2>/dev/null; rm -rf "$work"' EXIT
mkdir "$work/data"
cd "$work/data"
export HOME=$work XDG_CACHE_HOME=$work LOCKD_ENDPOINTS=127.0.0.1:7611

start() {
  lockd --data "$1" --listen "$LOCKD_ENDPOINTS" --bootstrap "$LOCKD_ENDPOINTS" --snapshot-entries 25 2>>"$work/log" &
  server=$!
  until lockctl -q --timeout 1s health >/dev/null 2>&1; do kill -0 "$server"; done
}
stop() {
  kill -KILL "$server" 2>/dev/null || :
  wait "$server" 2>/dev/null || :
  server=
}
has_keys() { lockctl --help | grep -w kv >/dev/null; }

write_names() {
  lockctl acquire -t 20h build/linux --note 'a note' >/dev/null
  lockctl acquire -t 20h docs:s >/dev/null
  lockctl acquire -t 20h docs:s >/dev/null
  lockctl acquire -t 20h release/a,release/b >/dev/null
  for n in 1 2 3; do lockctl status "test/$n" --set done --code "$n" --value "result $n" >/dev/null; done
  lockctl once report -- echo '42 rows' >/dev/null
}
write_keys() {
  for n in 1 2 3; do lockctl kv put "config/$n" "value $n" >/dev/null; done
  lockctl kv put expiring soon --ttl 20h >/dev/null
}
describe() {
  lockctl --output json ls >"$1.names.jsonl"
  has_keys || return 0
  lockctl --output json kv ls -l >"$1.keys.jsonl"
  lockctl -q backup "$1.backup"
}

# Moves 2,000 keys while a transaction writes the first and the last, until the server aborts.
tear() {
  local first n=0
  lockctl -q groups add
  for first in $(seq 1 250 2000); do
    lockctl kv txn "{\"then\": [$(seq -s, -f '{"put": "k%05g", "value": "old"}' "$first" $((first + 249)))]}" >/dev/null
  done
  (for _ in $(seq 200); do lockctl --timeout 2s groups move kv: 1 && lockctl --timeout 2s groups move kv: 0 || break; done) 2>/dev/null &
  while ((++n <= 10000)) && lockctl --timeout 2s kv txn \
    "{\"then\": [{\"put\": \"k00001\", \"value\": \"$n\"}, {\"put\": \"k02000\", \"value\": \"$n\"}]}" >/dev/null 2>&1; do
    echo "$n" >torn/acknowledged
  done
  wait $!
  ! lockctl -q --timeout 1s health >/dev/null 2>&1
}

start one
write_names
if has_keys; then write_keys; fi
describe one
stop
if has_keys; then
  start groups
  write_names
  write_keys
  lockctl -q groups split m
  lockctl -q groups split e
  describe groups
  stop
  mkdir torn
  start torn/s1
  tear
  stop
fi
tar --owner=0 --group=0 --numeric-owner -c -- * | xz -9e >"$archive"
