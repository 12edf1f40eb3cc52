#!/usr/bin/env bash
# Measures the wall time of one locked command from a shell, for several tools interleaved in one run.
#
#   tests/bench/one_shot.sh [N]     60 times each by default; uses lockd and lockctl of build/release
#
# Tools that are not installed are skipped. The redis row is a typical scripted lock: SET NX PX, the command, and
# compare-and-delete by EVAL. Every lock except those of flock and redis is durable on a majority of three before the
# command starts.
set -euo pipefail
. "$(dirname "$0")/clusters.sh"
n=${1:-60}
cd "$directory"
choose_ports

has() { command -v "$1" >/dev/null; }

start_etcd() {
  local i cluster=
  for i in 1 2 3; do cluster+=${cluster:+,}e$i=http://$(address $((3 + i))); done
  for i in 1 2 3; do
    start e$i etcd --name e$i --data-dir e$i --listen-client-urls "http://$(address $i)" \
      --advertise-client-urls "http://$(address $i)" --listen-peer-urls "http://$(address $((3 + i)))" \
      --initial-advertise-peer-urls "http://$(address $((3 + i)))" --initial-cluster "$cluster"
  done
  export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=$(address 1 2 3)
  eventually 20 etcdctl put up 1
}
start_redis() {
  redis_port=$port
  start redis redis-server --bind 127.0.0.1 --port "$redis_port" --save "" --appendonly yes --appendfsync always
  eventually 5 redis-cli -p "$redis_port" ping
}

cat >redis_lock.sh <<'SH'
redis-cli -p "$1" SET job "$$" NX PX 15000 >/dev/null && true
redis-cli -p "$1" EVAL 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) else return 0 end' 1 job "$$" >/dev/null
SH
one_true() { true_path=$(type -P true); "$true_path"; }
one_lockctl() { lockctl run job -- true; }
one_etcdctl() { etcdctl lock job true >/dev/null; }
one_flock() { flock "$directory/flock" true; }
one_redis() { sh redis_lock.sh "$redis_port"; }

lockctl -q dev up --dir . --servers 3 >/dev/null
ways=(true lockctl)
! has flock || ways+=(flock)
if has etcd && has etcdctl && start_etcd; then ways+=(etcdctl); else echo "one_shot: no etcd here: left out" >&2; fi
if has redis-server && has redis-cli && start_redis; then ways+=(redis); else echo "one_shot: no redis here: left out" >&2; fi
for way in "${ways[@]}"; do "one_$way"; done
for ((i = 0; i < n; ++i)); do
  for way in "${ways[@]}"; do
    begun=${EPOCHREALTIME/./}
    "one_$way"
    echo $((${EPOCHREALTIME/./} - begun)) >>"times.$way"
  done
done
ours=$(median <times.lockctl)
printf '%-10s %10s %10s   (%d times each; load %s)\n' way 'median ms' 'to lockctl' "$n" "$(cut -d' ' -f1 /proc/loadavg)"
for way in "${ways[@]}"; do
  awk -v way="$way" -v t="$(median <"times.$way")" -v ours="$ours" \
    'BEGIN { printf "%-10s %10.2f %10.2f\n", way, t / 1000, t / ours }'
done
