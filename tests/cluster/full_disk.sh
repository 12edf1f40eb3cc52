#!/usr/bin/env bash
# Runs three servers on small disks and writes more records than fit. No server may exit, growth must be refused,
# existing holds must keep working, and service must resume once there is free space.
#
#   tests/cluster/full_disk.sh       lockd, lockctl and records_bench on PATH
#
# Exit status: 0 passed, 1 failed, 77 skipped because this user may not mount.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"

if [ "${1:-}" != inside ]; then
  require full-disk lockd lockctl records_bench
  require_namespaces --mount mount -t tmpfs none /mnt
  rerun_isolated 280
fi

directory=$2
cd "$directory"
choose_ports "${PORT:-}"
members=$(address 1 2 3)
export LOCKD_ENDPOINTS=$members
for i in 1 2 3; do
  mkdir disk$i
  # The second server has the smallest disk.
  mount -t tmpfs -o size=$((i == 2 ? 120 : 160))m none disk$i
  lockd_data=disk$i/data start_lockd $i lockd --members "$members"
done

failed() { df -m disk? >&2; die 1 "$*"; }
alive() { for i in 1 2 3; do is_running server$i || failed "server $i has ended"; done; }

eventually 20 lockctl run warm-up -- true || failed "no cluster"
token=$(lockctl acquire -t 10m held)
records_bench "$members" 2000000 2>refused.log && failed "more records than the disks hold were taken"
alive
lockctl acquire -n another 2>why && failed "a new lock was granted"
# Once server 2 cannot store a new term, a new leader learns only of the other two disks.
named=$(sed -n 's/.*the disk of server \([0-9, ]*\) is full.*/\1/p' why)
[[ $named = *2* || $named = '1, 3' ]] || failed "no word of the full disk: $(cat why)"
for i in ${named//,/}; do
  eventually 5 grep -q "this server's disk is nearly full" "server$i.log" || failed "server $i has space: $(cat why)"
done
lockctl renew held --token "$token" -t 10m >/dev/null || failed "what is held can't be renewed"
lockctl release held --token "$token" || failed "what is held can't be released"
echo "full: $(cat why)"

for i in 1 2 3; do mount -o remount,size=1g disk$i; done
eventually 20 lockctl run another -- true || failed "there is room again, and nothing is granted"
alive
echo "all is well once there is room"
