#!/usr/bin/env bash
# Runs three servers on small disks and writes more records than fit. No server may exit, growth must be refused,
# existing holds must keep working, and service must resume once there is free space.
#
#   tests/cluster/full_disk.sh       lockd, lockctl and records_bench on PATH
#
# Exit status: 0 passed, 1 failed, 77 skipped because this user may not mount.
set -euo pipefail
export LOCKCTL_CONFIG=none

if [ "${1:-}" != inside ]; then
  own=(unshare --mount --pid --fork --kill-child --mount-proc)
  [ "$(id -u)" = 0 ] || own+=(--user --map-root-user)
  "${own[@]}" mount -t tmpfs none /mnt 2>/dev/null || { echo "full_disk: skipped: this user may mount nothing" >&2; exit 77; }
  exec timeout --foreground 280 "${own[@]}" "$(readlink -f "$0")" inside
fi

mount -t tmpfs none /mnt
mkdir /mnt/{1,2,3}
first=${PORT:-22760}
members=127.0.0.1:$((first + 1)),127.0.0.1:$((first + 2)),127.0.0.1:$((first + 3))
export LOCKD_ENDPOINTS=$members
unset LOCKD_TOKEN LOCKD_SESSION
servers=()
for i in 1 2 3; do
  # The second server has the smallest disk.
  mount -t tmpfs -o size=$((i == 2 ? 120 : 160))m none /mnt/$i
  lockd --data /mnt/$i/data --listen 127.0.0.1:$((first + i)) --bootstrap "$members" 2>/mnt/$i.log &
  servers+=($!)
done

failed() {
  echo "full_disk: $*" >&2
  df -m /mnt/1 /mnt/2 /mnt/3 >&2
  tail -n 5 /mnt/*.log >&2
  exit 1
}
alive() { kill -0 "${servers[@]}" || failed "a server has ended"; }
until_it() { # SECONDS COMMAND...
  local end=$((SECONDS + $1))
  shift
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || return 1
    sleep 0.1
  done
}

until_it 20 lockctl run warm-up -- true || failed "no cluster"
token=$(lockctl acquire -t 10m held)
records_bench "$members" 2000000 2>/mnt/refused && failed "more records than the disks hold were taken"
alive
lockctl acquire -n another 2>/mnt/why && failed "a new lock was granted"
grep -q 'the disk of server 2 is full' /mnt/why || failed "no word of the full disk: $(cat /mnt/why)"
lockctl renew held --token "$token" -t 10m >/dev/null || failed "what is held can't be renewed"
lockctl release held --token "$token" || failed "what is held can't be released"
echo "full: $(cat /mnt/why)"

for i in 1 2 3; do mount -o remount,size=1g /mnt/$i; done
until_it 20 lockctl run another -- true || failed "there is room again, and nothing is granted"
alive
echo "all is well once there is room"
