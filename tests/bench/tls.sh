#!/usr/bin/env bash
# Measures the cost of TLS with two alternating clusters of three: one plain, one with TLS and a client certificate.
#
#   tests/bench/tls.sh [N [ROUNDS]]     60 single commands and 5 loads of SECS=4 seconds each; CLIENTS="64 256"
#
# Uses lockd and lockctl of build/release, or of BIN=DIR. Loads are measured in lock-unlock pairs per second.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
PATH=${BIN:-$root/build/release}:$PATH
n=${1:-60} rounds=${2:-5}
folder=$(mktemp -d "${TMPDIR:-/tmp}/tls-bench.XXXXXX")
servers=()
cleanup() {
  [ ${#servers[@]} = 0 ] || kill "${servers[@]}" 2>/dev/null || :
  wait
  rm -rf "$folder"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
cd "$folder"
unset "${!LOCKD_@}"
export XDG_CONFIG_HOME=$folder/none XDG_CACHE_HOME=$folder/cache

free_port() { local p; while :; do p=$((20000 + RANDOM % 10000)); (exec 3<>"/dev/tcp/127.0.0.1/$p") 2>/dev/null || { echo $p; return; }; done; }
# WAY [FLAG…] for lockd
start_cluster() {
  local way=$1 i ports=() members
  shift
  for i in 0 1 2; do ports[i]=$(free_port); done
  members=$(printf '127.0.0.1:%s,' "${ports[@]}")
  for i in 0 1 2; do
    lockd -q --data "$way$i" --listen "127.0.0.1:${ports[i]}" --bootstrap "${members%,}" "$@" &
    servers+=($!)
  done
  declare -g "endpoints_$way=${members%,}"
}
lockctl_plain() { lockctl --endpoints "$endpoints_plain" "$@"; }
lockctl_tls() { lockctl --endpoints "$endpoints_tls" --cert client.crt --key client.key --ca ca.crt "$@"; }

lockctl -q cert ca >/dev/null
lockctl -q cert server 127.0.0.1 >/dev/null
lockctl -q cert client client >/dev/null
start_cluster plain
start_cluster tls --cert 127.0.0.1.crt --key 127.0.0.1.key --ca ca.crt

median() { sort -n "$1" | awk '{ v[NR] = $1 } END { print (NR % 2) ? v[(NR + 1) / 2] : (v[NR / 2] + v[NR / 2 + 1]) / 2 }'; }
# WHAT UNIT DIVISOR: prints one row from the files WHAT.plain and WHAT.tls.
row() {
  awk -v what="$1" -v unit="$2" -v by="$3" -v plain="$(median "$1.plain")" -v tls="$(median "$1.tls")" \
    'BEGIN { printf "%-22s %9.2f %9.2f %-8s  %.2f, %+.2f\n", what, plain / by, tls / by, unit, tls / plain, (tls - plain) / by }'
}

printf '%-22s %9s %9s\n' '' plain TLS
for way in plain tls; do "lockctl_$way" run job -- true; done
for ((i = 0; i < n; ++i)); do
  for way in plain tls; do
    begun=${EPOCHREALTIME/./}
    "lockctl_$way" run job -- true
    echo $((${EPOCHREALTIME/./} - begun)) >>"run.$way"
  done
done
[ "$n" = 0 ] || row run ms 1000
for clients in ${CLIENTS:-64 256}; do
  for ((i = 0; i < rounds; ++i)); do
    for way in plain tls; do
      "lockctl_$way" --output result bench --clients "$clients" --secs "${SECS:-4}" |
        sed -E 's/.*"per_s":([0-9.]+).*/\1/' >>"clients-$clients.$way"
    done
  done
  [ "$rounds" = 0 ] || row "clients-$clients" pairs/s 1
done
