#!/usr/bin/env bash
# record_data.sh BIN ARCHIVE: runs the lockd and lockctl of a release, in the directory BIN, to write the data that
# tests/released/README.md lists, and packs it into ARCHIVE (.tar.xz). Every server is ended by SIGKILL.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../../lib/cluster.sh"
[ $# = 2 ] || { echo 'usage: record_data.sh BIN ARCHIVE' >&2; exit 64; }
PATH=$(realpath "$1"):$PATH
archive=$(realpath "$2")
require tools lockd lockctl redis-cli jq xz
set_up
mkdir "$directory/data"
cd "$directory/data"
export HOME=$directory LOCKD_ENDPOINTS
# These addresses are part of the recorded data.
choose_ports 7610

# start_cluster DIRECTORY…: starts one server for each. The first also serves Redis clients, if the release can.
start_cluster() {
  local i redis=()
  LOCKD_ENDPOINTS=$(address $(seq $#))
  if has kv; then redis=(--redis "$(address 0)"); fi
  for ((i = 1; i <= $#; ++i)); do
    lockd_data=${!i} start_lockd $i lockd --bootstrap "$LOCKD_ENDPOINTS" --snapshot-entries "${snapshot_entries:-25}" "${redis[@]}"
    redis=()
  done
  eventually 30 lockctl -q --timeout 1s health
}
is_delayed() { lockctl --output json ls delayed | json_is 'any(.blocked_for_ms)'; }
shows() { lockctl --output json status "$1" | json_is "any($2)"; }
is_late() { lockctl --output json jobs "$1" | json_is 'any(.late_ms)'; }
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
  eventually 30 is_delayed
}
write_keys() {
  for n in 1 2 3; do lockctl kv put "config/$n" "value $n" >/dev/null; done
  lockctl kv put expiring soon --ttl 20h >/dev/null
  for n in 1 2 3; do lockctl kv next counter >/dev/null; done
  printf '%s\n' 'SET bytes "\xff\x00\x80"' 'SET redis-lock me NX PX 72000000' 'HSET hash a 1 b 2' 'RPUSH list x y z' \
    'SADD set m n' 'ZADD zset 1 one 2 two' | redis-cli -p "$port" >"$directory/redis.log"
  if grep -vxE 'OK|[0-9]+' "$directory/redis.log"; then die 1 'a Redis command has failed'; fi
}
write_pools_and_jobs() {
  lockctl -q pool add rigs rig1 rig2 rig3 --label gpu=a100
  lockctl -q pool drain rigs rig3 --reason 'fan is broken'
  lockctl acquire -t 20h --pool rigs >/dev/null
  lockctl -q once --every day --zone UTC import -- true
}
write_job_states() {
  lockctl -q once --every day --zone UTC --grace 1h --keep-stderr export -- sh -c 'echo no space >&2; exit 3' \
    2>/dev/null || [ $? = 3 ]
  lockctl -q once --every day --zone UTC --again --period 2026-03-01 export -- true
  lockctl -q jobs export --pause --reason migration
}
write_owners_and_marks() {
  local token
  lockctl acquire -t 20h --owner pipeline-17 owned >/dev/null
  # The older of two scripts releases first, so both entries stay, each with one mark. From 0.7.0, lockctl sets no marks.
  token=$(lockctl acquire -t 20h nested)
  start inner sh -c "lockctl acquire -t 20h --token $token nested && exec sleep 600"
  eventually 30 shows nested '.holder.entries == 2'
  if [[ $(lockd --version) = *' 0.'[56].* ]]; then
    lockctl -q release nested --token "$token"
    shows nested '.holder.marked_entries == 2'
  fi
  crash inner
}
write_warnings_and_alerts() {
  lockctl -q once --every day --zone UTC unwritten -- echo lost >/dev/full 2>&1 || [ $? = 125 ]
  shows unwritten .record.warning
  lockctl -q once --every day --zone UTC --again --period 2026-03-02 import -- false || [ $? = 1 ]
  lockctl -q once --every 1s --grace 100ms overdue -- true
  eventually 30 is_late overdue
  lockctl -q jobs overdue --pause
  # The record would expire while a test reads the data.
  lockctl -q status overdue --clear >/dev/null || [ $? = 1 ]
}
write_endless_holds_and_retries() {
  lockctl acquire --owner release-manager freeze >/dev/null
  shows freeze '.holder.left_ms == null'
  lockctl -q break broken --token "$(lockctl acquire --owner canceled-pipeline broken)" --reason canceled >/dev/null
  lockctl -q once --every day --zone UTC --retry-delay 10m retried -- true
  lockctl -q once --every day --zone UTC --max-hold 2s overlong -- sleep 60 2>/dev/null || [ $? = 122 ]
  shows overlong '.record.code == 122'
}
write_former_schedules() {
  lockctl -q once --every day --zone UTC rescheduled -- true
  lockctl -q once --every hour --zone UTC rescheduled -- true
}
write_all() {
  write_names
  if has kv; then write_keys; fi
  if has pool; then write_pools_and_jobs; fi
  if lockctl help jobs 2>/dev/null | grep -e --pause >/dev/null; then write_job_states; fi
  if lockctl help acquire | grep -e --owner >/dev/null; then
    write_owners_and_marks
    write_warnings_and_alerts
  fi
  if lockctl help once | grep -e --retry-delay >/dev/null; then write_endless_holds_and_retries; fi
  if lockctl help renew | grep -e --stopping >/dev/null; then write_former_schedules; fi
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
  for _ in $(seq 200); do
    lockctl --timeout 2s groups move kv: 1 && lockctl --timeout 2s groups move kv: 0 || break
  done 2>/dev/null &
  while ((++n <= 10000)) && lockctl --timeout 2s kv txn \
    "{\"then\": [{\"put\": \"k00001\", \"value\": \"$n\"}, {\"put\": \"k02000\", \"value\": \"$n\"}]}" >/dev/null 2>&1; do
    echo "$n" >"$1/acknowledged"
  done
  wait $!
  if lockctl -q --timeout 1s health >/dev/null 2>&1; then die 1 'the servers have not aborted'; fi
  # Some of the servers have already ended.
  crash "${!pids[@]}" || :
}

start_cluster one
write_all
describe one
crash server1
if has kv; then
  start_cluster groups
  write_all
  lockctl -q groups split m
  lockctl -q groups split e
  describe groups
  crash server1
fi
# This release still serves at the level with which it founds a cluster.
if [[ $(lockd --version) = *' 0.6.0'* ]]; then
  LOCKD_HOLD_LEVEL=1 snapshot_entries=1000 start_cluster first-level
  write_names
  lockctl --output json health | json_is 'all(.level == 1)'
  lockctl --output json ls >first-level.names.jsonl
  crash server1
fi
if [[ $(lockd --version) = *' 0.2.0'* ]]; then
  mkdir torn torn-of-three
  start_cluster torn/s1
  tear torn
  start_cluster torn-of-three/s{1,2,3}
  tear torn-of-three
  rm -r torn-of-three/s{2,3}
fi
tar --owner=0 --group=0 --numeric-owner -c -- * | xz -9e >"$archive"
