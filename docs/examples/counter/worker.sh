#!/bin/sh
# Increments a counter twice, under a lock. The counter is the last line of a file.
# With the argument `fenced`, the file refuses a worker whose lock has had a newer holder.
mode=$1
counter=$RAFTSIM_SHARED/counter
touch "$counter"

# The read is fenced too. Otherwise a stale holder could write between the read and the write of a newer one.
access() {
  if [ "$mode" = fenced ]; then lockctl fence "$counter.token" --token "$token" -- "$@"; else "$@"; fi
}

increment() {
  value=$(access tail -n 1 "$counter") || return
  lockctl status counter --set running --token "$token" || return # The scenario waits for this.
  sleep 1 # the work
  access sh -c 'echo "$1" >>"$2"' write "$((${value:-0} + 1))" "$counter"
}

increments=0
while [ $increments -lt 2 ]; do
  token=$(lockctl acquire -t 3s counter) || continue
  increment && increments=$((increments + 1))
  lockctl release counter --token "$token"
done
exit 0
