#!/bin/sh
# Prints the directory for the files of tests that are not about the disk. It is in memory, where a sync never waits for
# other programs. A container may have too little of that, or forbid programs in it; then it is the usual one.
if [ -w /dev/shm ] && ! grep -q '^[^ ]* /dev/shm .*noexec' /proc/mounts &&
  [ "$(df -Pk /dev/shm | awk 'NR == 2 { print $2 }')" -ge $((2 << 20)) ]; then
  echo /dev/shm
else
  echo "${TMPDIR:-/tmp}"
fi
