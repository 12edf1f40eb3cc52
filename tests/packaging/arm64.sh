#!/usr/bin/env bash
# Runs the arm64 programs under qemu-user and compares them with this machine's: simulator digests, a mixed cluster with
# TLS, and data directories and backups that the other architecture wrote.
#
#   tests/packaging/arm64.sh ARCHIVE [SCENARIO...]     the native lockd, lockctl and raftsim are on PATH
#
# The digests are those of seed 1 of each SCENARIO; the default is a sample of scenarios/*.json.
# Exit status: 0 both architectures agree, 1 they do not.
set -euo pipefail
source=$(readlink -f "$(dirname "$0")/../..")
. "$source/tests/lib/histories.sh"

[ -f "${1:-}" ] || { echo "arm64: '${1:-}' is not the archive of the arm64 programs; run ./dev arm64" >&2; exit 64; }
for program in lockd lockctl raftsim qemu-aarch64 jq; do
  command -v $program >/dev/null || { echo "arm64: $program is not on PATH; run ./dev arm64" >&2; exit 69; }
done
archive=$1
shift
[ $# != 0 ] ||
  set -- "$source"/scenarios/{everything,general-switched,redis,http}.json \
    $(printf '%s\n' "$source"/scenarios/*.json | awk 'NR % 12 == 1')
mapfile -t scenarios < <(readlink -f "$@" | sort -u)

folder=$(mktemp -d "${TMPDIR:-/tmp}/arm64.XXXXXX")
pids=()
end() {
  [ $? = 0 ] || tail -n 5 "$folder"/*.log >&2 || :
  [ ${#pids[@]} = 0 ] || kill "${pids[@]}" 2>/dev/null || :
  wait
  rm -rf "$folder"
}
trap end EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
tar -xzf "$archive" --strip-components 1 -C "$folder"
cd "$folder"

ok() { printf 'ok      %s\n' "$*"; }
failed() { printf 'FAILED  %s\n' "$*"; exit 1; }
# ARCHITECTURE PROGRAM ARG…: replaces this shell with the `native` or the `arm` program.
enter() {
  [ "$1" = arm ] || exec "${@:2}"
  exec qemu-aarch64 "$folder/bin/$2" "${@:3}"
}
as() { (enter "$@"); }
other() { if [ "$1" = arm ]; then echo native; else echo arm; fi; }

# One seed may miss a scenario's required coverage, so the verdicts do not matter.
digests() {
  { as "$1" raftsim run "${scenarios[@]}" --seeds 1 --output json 2>"$1-raftsim.log" || :; } |
    jq -r 'select(.digest) | "\(.scenario) \(.digest) \(.verdict)"' | sort >"$1.digests"
}
digests native
digests arm
[ "$(wc -l <native.digests)" = ${#scenarios[@]} ] || failed "not every scenario has a digest"
diff native.digests arm.digests || failed "the digests differ"
ok "${#scenarios[@]} scenarios have the same digest"

port=${ARM64_PORT:-7431}
members=127.0.0.1:$port,127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2))
unset "${!LOCKD_@}"
export LOCKCTL_CONFIG=none XDG_CONFIG_HOME=$folder/config XDG_CACHE_HOME=$folder/cache
{
  as arm lockctl -q cert ca
  lockctl -q cert server 127.0.0.1
  as arm lockctl -q cert client tester --install
} >/dev/null

# ARCHITECTURE PLACE ARG…: emulated servers are slow, so elections wait longer than by default.
start() {
  enter "$1" lockd --listen "127.0.0.1:$((port + $2))" --cert 127.0.0.1.crt --key 127.0.0.1.key --ca ca.crt \
    --election-min 1s --election-max 2s --keep-entries 10 "${@:3}" 2>>"server$2.log" &
  pids+=($!)
}
start_member() { start "$1" "$2" --data "data$2" --members "$members"; }
stop_all() {
  local pid
  kill "${pids[@]}"
  for pid in "${pids[@]}"; do wait "$pid" || failed "a server exited with $?"; done
  pids=()
}
catch_up() { lockctl -q health --wait 1m >/dev/null || failed "the servers have not caught up"; }
lead() { lockctl -q transfer "$(lockctl members -o json | jq "select(.address == \"127.0.0.1:$((port + $1))\").id")"; }
# ARCHITECTURE: runs a load with this lockctl, and checks its history with the other raftsim.
load() {
  as "$1" lockctl -q bench --workload mixed --clients 2 --warmup 0s --secs 2 --history history >/dev/null
  as "$(other "$1")" raftsim check history >check.log || failed "the history of the $1 client is wrong"
  [ "$(grants history | wc -l)" -gt 0 ] || failed "the $1 client got no lock"
}
# The value has bytes above 127, which are negative only where char is signed.
value='é 日本'
has_data() {
  [ "$(as "$1" lockctl kv get "$value")" = "$value" ] || failed "the key is lost"
  as "$1" lockctl -q status held -o json | grep -q "\"token\":$held\b" || failed "the held lock is lost"
}

export LOCKD_ENDPOINTS=$members
architectures=(native arm arm)
for place in 0 1 2; do start_member "${architectures[place]}" $place; done
catch_up
as arm lockctl -q run deploy -- true
as arm lockctl -q kv put "$value" "$value" >/dev/null
held=$(as arm lockctl -q acquire -t 1h held)
for place in 0 1; do
  leader=${architectures[place]}
  lead $place
  load "$(other "$leader")"
  lockctl -q backup "$leader.backup"
  ok "the $leader leader of a mixed cluster serves the $(other "$leader") client: $(grants history | wc -l) grants"
done

# The directories then have both a snapshot and a log.
lockctl -q snapshot --all >/dev/null
lockctl -q run deploy -- true
stop_all
architectures=(arm native native)
for place in 0 1 2; do start_member "${architectures[place]}" $place; done
catch_up
for place in 0 1; do
  lead $place
  has_data "${architectures[place]}"
  ok "the ${architectures[place]} server leads with the data directory of the $(other "${architectures[place]}") one"
done
stop_all

export LOCKD_ENDPOINTS=127.0.0.1:$port
for writer in native arm; do
  reader=$(other $writer)
  as "$reader" lockd restore $writer.backup --data "$reader.restored" --listen "$LOCKD_ENDPOINTS" --grant-after now \
    >restore.log 2>&1
  start "$reader" 0 --data "$reader.restored"
  catch_up
  has_data "$reader"
  stop_all
  ok "the $reader server restores the backup of the $writer one"
done

# Kernels for ARM have pages of 4, 16 or 64 KiB. jemalloc aborts if they are larger than those that it was built for.
QEMU_PAGESIZE=65536 start arm 0 --data data --members "$LOCKD_ENDPOINTS"
catch_up
QEMU_PAGESIZE=65536 as arm lockctl -q run deploy -- true
stop_all
ok "the arm programs take a lock with pages of 64 KiB"
