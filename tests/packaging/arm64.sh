#!/usr/bin/env bash
# Runs the arm64 programs under qemu-user and compares them with this machine's: simulator digests, a mixed cluster with
# TLS, and data directories and backups that the other architecture wrote.
#
#   tests/packaging/arm64.sh ARCHIVE [SCENARIO...]     the native lockd, lockctl and raftsim are on PATH
#
# The digests are those of seed 1 of each SCENARIO; the default is a sample of scenarios/*.json.
# Exit status: 0 both architectures agree, 1 they do not.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
. "$root/tests/lib/histories.sh"

[ -f "${1:-}" ] || die 64 "'${1:-}' is not the archive of the arm64 programs; run ./dev arm64"
require arm64 lockd lockctl raftsim qemu-aarch64 jq
archive=$1
shift
[ $# != 0 ] ||
  set -- "$root"/scenarios/{everything,general-switched,redis,http}.json \
    $(printf '%s\n' "$root"/scenarios/*.json | awk 'NR % 12 == 1')
mapfile -t scenarios < <(readlink -f "$@" | sort -u)

set_up
tar -xzf "$archive" --strip-components 1 -C "$directory"
cd "$directory"

ok() { printf 'ok      %s\n' "$*"; }
failed() { printf 'FAILED  %s\n' "$*"; exit 1; }
# ARCHITECTURE PROGRAM ARG…: replaces this shell with the `native` or the `arm` program.
enter() {
  [ "$1" = arm ] || exec "${@:2}"
  exec qemu-aarch64 "$directory/bin/$2" "${@:3}"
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

choose_ports "${ARM64_PORT:-}"
members=$(address 0 1 2)
{
  as arm lockctl -q cert ca
  lockctl -q cert server 127.0.0.1
  as arm lockctl -q cert client tester --install
} >/dev/null

arm_lockd() { enter arm lockd "$@"; }
native_lockd() { enter native lockd "$@"; }
# ARCHITECTURE PLACE ARG…: emulated servers are slow, so elections wait longer than by default.
start_server() {
  start_lockd "$2" "$1_lockd" --cert 127.0.0.1.crt --key 127.0.0.1.key --ca ca.crt \
    --election-min 1s --election-max 2s --keep-entries 10 "${@:3}"
}
start_member() { start_server "$1" "$2" --members "$members"; }
stop_all() { stop "${!pids[@]}" || failed "a server exited with $?"; pids=(); }
catch_up() { lockctl -q health --wait 1m >/dev/null || failed "the servers have not caught up"; }
lead() { lockctl -q transfer "$(lockctl members -o json | jq "select(.address == \"$(address "$1")\").id")"; }
# ARCHITECTURE: runs a load with this lockctl, and checks its history with the other raftsim.
load() {
  as "$1" lockctl -q bench --workload mixed --clients 2 --warmup 0s --secs 2 --history history >/dev/null
  as "$(other "$1")" raftsim check history >check.log || failed "the history of the $1 client is wrong"
  grants history >granted || failed "the $1 client got no lock"
}
# The value has bytes above 127, which are negative only where char is signed.
value='é 日本'
has_data() {
  [ "$(as "$1" lockctl kv get "$value")" = "$value" ] || failed "the key is lost"
  # The exit code reflects the record, which this name does not have.
  [ "$(as "$1" lockctl -q status held -o json | exact_jq .holder.token)" = "$held" ] || failed "the held lock is lost"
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
  ok "the $leader leader of a mixed cluster serves the $(other "$leader") client: $(wc -l <granted) grants"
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
  lockd_data=$reader.restored start_server "$reader" 0
  catch_up
  has_data "$reader"
  stop_all
  ok "the $reader server restores the backup of the $writer one"
done

# Kernels for ARM have pages of 4, 16 or 64 KiB. jemalloc aborts if they are larger than those that it was built for.
QEMU_PAGESIZE=65536 lockd_data=data start_server arm 0 --members "$LOCKD_ENDPOINTS"
catch_up
QEMU_PAGESIZE=65536 as arm lockctl -q run deploy -- true
stop_all
ok "the arm programs take a lock with pages of 64 KiB"
