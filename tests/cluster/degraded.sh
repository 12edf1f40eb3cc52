#!/usr/bin/env bash
# Puts three servers with the default settings on full, slow and hanging disks and on slow or cut links. Checks what
# still works and what each port reports, as in the table "Degraded states" of docs/reference/health.md.
#
#   tests/cluster/degraded.sh       lockd and lockctl on PATH
#
# Exit status: 0 passed, 1 failed, 77 skipped because this user may not create networks.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/machines.sh"
require degraded curl redis-cli strace tc
cd "$directory"
ip addr add 10.9.0.9/24 dev lan
export LOCKD_ENDPOINTS=10.9.0.1:7101,10.9.0.2:7101,10.9.0.3:7101
poll_interval=0.2

serve() {
  start "server$1" enter "10.9.0.$1" lockd --insecure --data "$directory/disk$1/data" --listen "10.9.0.$1:7101" \
    --http "10.9.0.$1:7180" --redis "10.9.0.$1:6379" --members "$LOCKD_ENDPOINTS"
}
# SERVER PATH CURL_ARG...: sends the request from the server's own machine, so that it also works in a partition.
http() { on "10.9.0.$1" curl -sS -m 30 "http://10.9.0.$1:7180$2" "${@:3}"; }
has_cause() { http "$1" /health | json_is '.[0].cause == $cause' --arg cause "$2"; }
reports() { succeeds "server $1 reports $2" eventually 30 has_cause "$1" "$2"; }
leader() { lockctl -q health -o json | jq -er 'select(.role == "leader") | .endpoint[7:8]'; }
lead() { eventually 20 lockctl -q transfer "$(http "$1" /health | jq .node)"; }
grants() { lockctl --timeout 20s run -w 20s "$1" -- true; }
settle() { succeeds "all servers catch up" lockctl health --wait 60s; }
# SERVER MEGABYTES: another program leaves only that much space.
fill() { fallocate -l "$(($(df --output=avail -B1 "disk$1" | tail -n 1) - $2 * 1048576))" "disk$1/other"; }
# SERVER MILLISECONDS: each sync takes that much longer, until repair_disk.
slow_disk() {
  start "strace$1" strace -f -o /dev/null -p "${pids[server$1]}" -e trace=fsync,fdatasync \
    -e "inject=fsync,fdatasync:delay_enter=${2}ms"
  eventually 10 grep -q attached "strace$1.log"
}
repair_disk() { crash "strace$1" && rm "strace$1.log"; }
# FIELD MILLISECONDS: `ss` shows at least this time for the connection on which server 1 sends bulk data to server 3.
bulk_connection_has() {
  [ "$(on 10.9.0.1 ss -HOtin dst 10.9.0.3 | awk '$3 > 10000' | grep -oP -m 1 " $1:\K[0-9]+")" -ge "$2" ]
}

for i in 1 2 3; do
  machine 10.9.0.$i
  mkdir disk$i
  mount -t tmpfs -o size=100m none disk$i
  serve $i
done
settle

say "A full minority"
lead 1
fill 1 24
reports 1 disk_low
succeeds "the full leader transfers leadership" eventually 10 eval '[ "$(leader)" != 1 ]'
succeeds "locks are granted" grants minority
succeeds "health passes" lockctl health

say "A full majority"
token=$(lockctl acquire -t 10m held)
fill 2 24
reports 3 majority_full
refused "a new lock is refused" "is full" lockctl run -n majority -- true
refused "health fails" "too little free disk space" lockctl health
succeeds "a hold is released" lockctl release held --token "$token"
succeeds "the server is ready" http 1 /ready -f
succeeds "its Redis port serves" eval '[ "$(redis-cli -h 10.9.0.1 PING)" = PONG ]'
rm disk?/other
reports 3 healthy

say "A hanging follower"
lead 1
slow_disk 3 600000
start stream http 3 '/v1/changes?name=x' -N
eventually 10 grep -q reset stream.log
succeeds "locks are granted" grants hanging
reports 3 disk_stalled
succeeds "its stream ends" eventually 10 grep -q 'event: end' stream.log
refused "it is not ready" 503 http 3 /ready -f
succeeds "its Redis port names the cause" eventually 10 eval 'redis-cli -h 10.9.0.3 PING | grep "disk hangs"'
succeeds "health passes" lockctl health

say "A hanging majority"
slow_disk 2 600000
refused "run ends at its timeout" "reports: " lockctl --timeout 7s run stalled -- true
reports 1 commits_stalled
refused "health fails" "nothing is committed" lockctl health
repair_disk 2
repair_disk 3
settle

say "Slow disks"
lead 1
slow_disk 2 400
slow_disk 3 400
crash server1
succeeds "a new leader grants locks" grants slow
repair_disk 2
repair_disk 3
slow_disk 2 1500
slow_disk 3 1500
succeeds "syncs of 1.5 s fit into the default timeout" lockctl run slower -- true
repair_disk 2
repair_disk 3
serve 1
settle

say "A server that is cut off"
lead 1
lockctl acquire -t 10m taken >/dev/null
start wait http 3 '/v1/locks/taken?wait=10m' -X POST -w '%{http_code}'
eventually 10 eval 'lockctl status taken -o json | json_is ".[0].waiters == 1"; [ "${PIPESTATUS[1]}" = 0 ]'
ip link set to-3 nomaster
reports 3 no_majority
succeeds "its waiting request ends" eventually 15 grep -q '50[34]$' wait.log
succeeds "health passes" lockctl health
ip link set to-3 master lan
settle

say "Two leaders that cannot reach each other"
succeeds "a second group is created" lockctl groups split m
settle
lead 1
succeeds "another server leads it" eventually 20 lockctl groups lead 1 "$(http 2 /health | jq .node)"
succeeds "health passes" lockctl health
ip -n 10.9.0.1 route add blackhole 10.9.0.2
reports 2 no_leader
refused "health fails" "cannot reach the leader of group" lockctl health
ip -n 10.9.0.1 route del blackhole 10.9.0.2
settle
succeeds "the groups are merged" lockctl groups merge 1 0
settle

say "A link with a wrong MTU"
ip link set to-3 mtu 1200
ip -n 10.9.0.3 link set eth0 gso_max_segs 1
refused "health fails" "check the MTU" lockctl health
ip link set to-3 mtu 1500
settle

say "A slow link that the majority needs"
lead 1
crash server2
tc qdisc add dev to-3 root tbf rate 1mbit burst 32k latency 200ms
term=$(http 1 /health | jq .term)
head -c 400000 /dev/urandom >value
for i in 1 2 3; do succeeds "a large value is written" lockctl kv put large @value; done
succeeds "locks are granted" grants narrow
succeeds "the leader has kept its term" eval 'http 1 /health | json_is ".[0].term == $term"'

say "A congested link that loses packets for a while"
tc qdisc change dev to-3 root tbf rate 1mbit burst 32k latency 10s
start put lockctl kv put large @value
eventually 10 bulk_connection_has rtt 500
ip link set to-3 nomaster
succeeds "its connection outlasts a few retransmissions" eventually 15 bulk_connection_has lastack 7000
succeeds "and is closed in the end" eventually 20 eval '! bulk_connection_has lastack 0'

[ "$failures" = 0 ]
