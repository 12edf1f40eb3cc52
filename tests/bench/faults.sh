#!/usr/bin/env bash
# faults.sh: measures what the same faults cost lockd and other systems in one run. Three local servers hold
# RECORDS=1000000 records. Prints the seconds until the next lock, or until a server has caught up.
#
#   OLD=DIR   a folder with another lockd and lockctl, measured as "before"
#   etcd is measured as well if etcd and etcdctl are on PATH
. "$(dirname "$0")/clusters.sh"
require 'bench faults' records_bench
records=${RECORDS:-1000000}
choose_ports "${PORT:-}"
peer() { echo "http://$(address $((10 + $1)))"; }
founders=$(address 1 2 3)
export LOCKD_ENDPOINTS=$founders ETCDCTL_API=3 ETCDCTL_ENDPOINTS=$founders

# Each system defines how a server starts, joins, takes a lock and reports its progress.
lockd_found() { start_lockd "$1" "$bin/lockd" --members "$founders"; }
lockd_join() { start_lockd "$1" "$bin/lockd" --join "$founders"; }
lockd_lock() { "$bin/lockctl" --timeout 2s run "$1" -- true; }
lockd_fill() { records_bench "$founders" "$records"; }
lockd_leader() { "$bin/lockctl" members | awk '$3 == "leader" {print $1}'; }
lockd_reached() { # SERVER
  "$bin/lockctl" --endpoints "$(address "$1")" --output json health |
    jq -se --arg endpoint "$(address "$1")" 'map(select(.endpoint == $endpoint))[0].commit'
}

etcd_start() { # SERVER FLAG...
  start "server$1" etcd --name "s$1" --data-dir "$directory/data$1" --listen-client-urls "http://$(address "$1")" \
    --advertise-client-urls "http://$(address "$1")" --listen-peer-urls "$(peer "$1")" \
    --initial-advertise-peer-urls "$(peer "$1")" --quota-backend-bytes 8589934592 --max-txn-ops 1000 \
    --initial-cluster "s1=$(peer 1),s2=$(peer 2),s3=$(peer 3)${joining:-}" "${@:2}"
}
etcd_found() { etcd_start "$1"; }
etcd_join() {
  # etcd refuses to add a member while one of its servers has only just connected.
  eventually 600 etcdctl member add "s$1" --peer-urls "$(peer "$1")"
  joining=",s$1=$(peer "$1")"
  etcd_start "$1" --initial-cluster-state existing
}
etcd_lock() { etcdctl --command-timeout 2s lock "$1" -- true; }
etcd_fill() {
  seq 0 1000 "$((records - 1))" | xargs -P 4 -I{} bash -c '
    { echo; for ((i = {}; i < {} + 1000; ++i)); do
        printf "put service/%d/build-%d done-%s\n" $((i % 1000)) $i '"$(printf 'x%.0s' {1..64})"'; done; echo; echo; } |
      etcdctl txn >/dev/null'
}
etcd_status() { ETCDCTL_ENDPOINTS=$(address "$1") etcdctl endpoint status --write-out fields | tr -d '"'; } # SERVER
etcd_leader() {
  for i in 1 2 3; do
    etcd_status $i | awk -v i=$i '$1 == "MemberID" {m = $3} $1 == "Leader" {l = $3} END {if (m == l) print i}'
  done
}
etcd_reached() { etcd_status "$1" | awk '$1 == "RaftAppliedIndex" {print $3}'; }

now() { date +%s%N; }
follows() { [ "$("$system"_reached "$1")" -ge "$reached" ]; } # SERVER
row() { printf '%-8s %-46s %7.2f s\n' "$called" "$1" "$(($(now) - $2))e-9"; } # WHAT BEGIN

measure() { # CALLED SYSTEM [BIN]
  local called=$1 system=$2 bin=${3:-$(dirname "$(type -P lockd)")} begin leader follower reached joining=
  for i in 1 2 3; do "$system"_found $i; done
  eventually 600 "$system"_lock warm-up
  begin=$(now)
  "$system"_fill
  row "$records records written" "$begin"

  crash server{1,2,3}
  begin=$(now)
  for i in 1 2 3; do "$system"_found $i; done
  eventually 600 "$system"_lock after
  row "all three killed: until the next lock" "$begin"

  leader=$("$system"_leader)
  crash "server$leader"
  begin=$(now)
  eventually 600 "$system"_lock another
  row "the leader killed: until the next lock" "$begin"
  reached=$("$system"_reached $((leader % 3 + 1)))
  begin=$(now)
  "$system"_found "$leader"
  eventually 600 follows "$leader"
  row "it comes back: until it has caught up" "$begin"

  begin=$(now)
  "$system"_join 4
  eventually 600 follows 4
  row "a server joins: until it has caught up" "$begin"
  crash server{1,2,3,4}
  rm -rf "${directory:?}"/data?
}

if [ -n "${OLD:-}" ]; then measure before lockd "$OLD"; fi
measure lockd lockd
if command -v etcd >/dev/null && command -v etcdctl >/dev/null; then measure etcd etcd; fi
