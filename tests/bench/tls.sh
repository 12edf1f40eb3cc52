#!/usr/bin/env bash
# Measures the cost of TLS with two alternating clusters of three: one plain, one with TLS and a client certificate.
#
#   tests/bench/tls.sh [N [ROUNDS]]     60 single commands and 5 loads of SECS=4 seconds each; CLIENTS="64 256"
#
# Uses lockd and lockctl of build/release, or of BIN=DIR. Loads are measured in lock-unlock pairs per second.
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
  start_lockd $i lockd -q --bootstrap "$endpoints_plain"
  start_lockd $((3 + i)) lockd -q --bootstrap "$endpoints_tls" --cert 127.0.0.1.crt --key 127.0.0.1.key --ca ca.crt
done

# WHAT UNIT DIVISOR: prints one row from the files WHAT.plain and WHAT.tls.
row() {
  awk -v what="$1" -v unit="$2" -v by="$3" -v plain="$(median <"$1.plain")" -v tls="$(median <"$1.tls")" \
    'BEGIN { printf "%-22s %9.2f %9.2f %-8s  %.2f, %+.2f\n",
      what, plain / by, tls / by, unit, tls / plain, (tls - plain) / by }'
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
        result_field .per_s >>"clients-$clients.$way"
    done
  done
  [ "$rounds" = 0 ] || row "clients-$clients" pairs/s 1
done
