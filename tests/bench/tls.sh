#!/usr/bin/env bash
# Measures the cost of TLS with two alternating clusters of three: one plain, one with TLS and a client certificate.
#
#   tests/bench/tls.sh [N [ROUNDS]]     60 single commands and 5 loads of SECS=4 seconds each; CLIENTS="64 256"
#
# Uses lockd and lockctl of build/release, or of BIN=DIR. Loads are measured in lock-unlock pairs per second. If
# etcd and etcdctl are on PATH, `etcdctl lock` is measured in the same way, with the same certificates.
. "$(dirname "$0")/clusters.sh"
n=${1:-60} rounds=${2:-5}
cd "$directory"
choose_ports
endpoints_plain=$(address 0 1 2) endpoints_tls=$(address 3 4 5)
lockctl_plain() { lockctl --endpoints "$endpoints_plain" "$@"; }
lockctl_tls() { lockctl --endpoints "$endpoints_tls" --cert client.crt --key client.key --ca ca.crt "$@"; }

lockctl -q cert ca >/dev/null
lockctl -q cert server 127.0.0.1 >/dev/null
lockctl -q cert client client >/dev/null
for i in 0 1 2; do
  start_lockd $i lockd -q --members "$endpoints_plain"
  start_lockd $((3 + i)) lockd -q --members "$endpoints_tls" --cert 127.0.0.1.crt --key 127.0.0.1.key --ca ca.crt
done

# OFFSET SCHEME FLAG...: starts three servers. Their ports for peers follow those for clients.
start_etcd() {
  local i peers=s0=$2://$(address $(($1 + 3))),s1=$2://$(address $(($1 + 4))),s2=$2://$(address $(($1 + 5)))
  for i in 0 1 2; do
    start "etcd$(($1 + i))" etcd --name "s$i" --data-dir "etcd$(($1 + i))" --initial-cluster "$peers" \
      --{listen,advertise}-client-urls="$2://$(address $(($1 + i)))" \
      --{listen,initial-advertise}-peer-urls="$2://$(address $(($1 + 3 + i)))" "${@:3}"
  done
}
# NAME FUNCTION: times FUNCTION_plain and FUNCTION_tls in alternation, with the further arguments.
time_both() {
  local i way begun
  for way in plain tls; do eventually 30 "$2_$way" "${@:3}"; done
  for ((i = 0; i < n; ++i)); do
    for way in plain tls; do
      begun=${EPOCHREALTIME/./}
      "$2_$way" "${@:3}"
      echo $((${EPOCHREALTIME/./} - begun)) >>"$1.$way"
    done
  done
  [ "$n" = 0 ] || row "$1" ms 1000
}

# WHAT UNIT DIVISOR: prints one row from the files WHAT.plain and WHAT.tls.
row() {
  awk -v what="$1" -v unit="$2" -v by="$3" -v plain="$(median <"$1.plain")" -v tls="$(median <"$1.tls")" \
    'BEGIN { printf "%-22s %9.2f %9.2f %-8s  %.2f, %+.2f\n",
      what, plain / by, tls / by, unit, tls / plain, (tls - plain) / by }'
}

printf '%-22s %9s %9s\n' '' plain TLS
time_both run lockctl run job -- true
if command -v etcd >/dev/null && command -v etcdctl >/dev/null; then
  unset "${!ETCD_@}" "${!ETCDCTL_@}"
  choose_ports
  etcd_plain=$(address 0 1 2) etcd_tls=$(address 6 7 8)
  etcdctl_plain() { etcdctl --endpoints "$etcd_plain" "$@"; }
  etcdctl_tls() { etcdctl --endpoints "$etcd_tls" --cert client.crt --key client.key --cacert ca.crt "$@"; }
  start_etcd 0 http
  start_etcd 6 https --{,peer-}{cert-file=127.0.0.1.crt,key-file=127.0.0.1.key,trusted-ca-file=ca.crt,client-cert-auth}
  time_both etcdctl-lock etcdctl lock job true
  crash etcd{0,1,2,6,7,8}
fi
for clients in ${CLIENTS:-64 256}; do
  for ((i = 0; i < rounds; ++i)); do
    for way in plain tls; do
      "lockctl_$way" --output result bench --clients "$clients" --secs "${SECS:-4}" |
        result_field .per_s >>"clients-$clients.$way"
    done
  done
  [ "$rounds" = 0 ] || row "clients-$clients" pairs/s 1
done
