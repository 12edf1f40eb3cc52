#!/usr/bin/env bash
# bench.sh: measures locks per second, latency and server CPU of a local cluster of three. lockd and lockctl are in
# PATH.
#   SECS=5 seconds per row, CLIENTS="1 16 64 256", PEERS=DIR the scripts that measure etcd in the same way and run
#   (default ../shared/bench; without them only lockd is measured), ONLY="etcd product" selects the systems.
# With the argument `rows` it prints only one line RESULT {json} per row.
set -euo pipefail
. "$(dirname "$0")/lib/cluster.sh"
PATH=$root/build/release:$PATH
export SECS=${SECS:-5}

rows() {
  local clients workload
  require bench lockd lockctl
  set_up
  cd "$directory"
  lockctl -q dev up --dir . --servers 3 >/dev/null
  for clients in ${CLIENTS:-1 16 64 256}; do
    lockctl --output result bench --clients "$clients" --secs "$SECS" --workload uncontended
  done
  for workload in contended read; do lockctl --output result bench --clients 64 --secs "$SECS" --workload $workload; done
}

if [ "${1:-}" = rows ]; then
  rows
  exit
fi
peers=${PEERS:-$root/../shared/bench}
if [ -x "$peers/peers.sh" ] || [ -f "$peers/peers.sh" ]; then
  ONLY=${ONLY:-"etcd product"} PRODUCT="$root/tests/bench.sh rows" bash "$peers/peers.sh"
  # Three processes that only replicate, sync and reply.
  if [ -f "$peers/phys/floor.cpp" ]; then
    floor=$root/build/floor
    [ "$floor" -nt "$peers/phys/floor.cpp" ] || g++ -O2 -std=c++20 "$peers/phys/floor.cpp" -o "$floor"
    for clients in ${CLIENTS:-1 16 64 256}; do echo "floor, $("$floor" "${TMPDIR:-/tmp}" "$clients" "$SECS")"; done
  fi
else
  echo "bench: no peers to measure beside (PEERS=DIR): lockd alone" >&2
  rows
fi
