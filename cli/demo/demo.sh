#!/usr/bin/env bash
# demo.sh: runs the introductory scenario with real processes and only `lockctl once`. Five servers run, and ten clients
# all try to upload the same file. The leader is killed during the upload, and then the uploading client. Expects lockd
# and lockctl in PATH.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
for program in lockd lockctl; do
  command -v $program >/dev/null || { echo "demo: $program is not on PATH; run ./dev try" >&2; exit 1; }
done
# The demo must use its own cluster, regardless of the user's variables and lockctl.toml.
unset "${!LOCKD_@}"
export LOCKCTL_CONFIG=none
dir=$(mktemp -d -t lockd-demo.XXXXXX)
clients=() tailing=
finish() {
  for pid in "${clients[@]}" $tailing; do kill -TERM "$pid" 2>/dev/null || true; done
  wait 2>/dev/null || true
  (cd "$dir" && lockctl dev down >/dev/null 2>&1) || true
  rm -rf "$dir"
}
trap finish EXIT
trap 'exit 130' INT TERM

bold=$(tput bold 2>/dev/null || true) plain=$(tput sgr0 2>/dev/null || true)
[ -t 1 ] || bold='' plain=''
start=${EPOCHREALTIME/./}
clock() { local us=$((${EPOCHREALTIME/./} - start)); printf '%2d.%03d s' $((us / 1000000)) $((us / 1000 % 1000)); }
report() { printf '%s  %s\n' "$(clock)" "$*"; }
headline() { printf '\n%s%s%s\n' "$bold" "$*" "$plain"; }
# Prints a process and all its descendants.
tree_of() { local p; echo "$1"; for p in $(cat /proc/"$1"/task/*/children 2>/dev/null); do tree_of "$p"; done; }
gone() { ! kill -0 "$1"; }
# until_true SECONDS COMMAND…: polls COMMAND every 20 ms until it succeeds.
until_true() {
  local left=$(($1 * 50)); shift
  until "$@" >/dev/null 2>&1; do ((left-- > 0)) || { report "timed out waiting for: $*"; exit 1; }; sleep 0.02; done
}

headline "Five servers, ten clients, one upload"
cd "$dir"
leader() { lockctl health | awk '$3 == "leader" {print $1}'; }
lockctl -q dev up --dir . --servers 5 >/dev/null
report "five lockd servers are running on loopback; server $(leader) is the leader"
mkdir target
head -c 6M /dev/urandom >original
# `log-event` appends a client's message to the log, with a timestamp.
cat >log-event <<'SCRIPT'
#!/bin/bash
us=$((${EPOCHREALTIME/./} - START))
printf '%2d.%03d s  client %s: %s\n' $((us / 1000000)) $((us / 1000 % 1000)) "$CLIENT" "$*" >>"$LOG"
SCRIPT
chmod +x log-event
# Each client runs the job through `lockctl once` and logs the outcome.
cat >client <<CLIENT
#!/bin/bash
export CLIENT=\$1 SLOW=0.35
out=\$(lockctl -q once -t 3s -k 500ms uploads/data.bin -- \\
  "$here/upload.sh" client\$1/data.bin target/data.bin 2>>client\$1/errors)
code=\$?
if [ "\$out" = "uploaded by client \$1" ]; then log-event "done, exit code \$code"
else log-event "got the stored result: \$out, exit code \$code"; fi
CLIENT
chmod +x client
export START=$start LOG=$dir/log PATH=$dir:$PATH
: >log
tail -n +1 -f log &
tailing=$!
for n in 1 2 3 4 5 6 7 8 9 10; do
  mkdir "client$n"
  cp original "client$n/data.bin"
  "$dir/client" $n &
  clients+=($!)
  disown
done
report "ten clients start; each tries to upload the same 6 MiB file with \`lockctl once\`"

until_true 10 grep -q 'uploading, attempt 1' log
until_true 10 test -s target/data.bin.part.*
leader=$(leader)
report "${bold}killing the leader, server $leader,${plain} with SIGKILL during the upload"
lockctl -q dev kill "$leader" >/dev/null
until_true 10 lockctl health
report "server $(leader) is the new leader; the upload continues with the same fencing token"
winner=$(sed -n 's/.*client \([0-9]*\): uploading, attempt 1.*/\1/p' log)
sleep 0.5
report "${bold}killing client $winner and its upload${plain} with SIGKILL; the lock is released when its lease expires"
# A process may exit before the signal arrives. The second attempt proves that the client is gone.
kill -KILL $(tree_of "${clients[winner - 1]}") 2>/dev/null || true
until_true 15 grep -q 'uploading, attempt 2' log
for pid in "${clients[@]}"; do until_true 20 gone "$pid"; done
clients=()
kill $tailing
wait $tailing 2>/dev/null || true
tailing=

headline "Result"
lockctl status uploads/data.bin
lockctl audit uploads/data.bin
replayed=$(grep -c 'got the stored result' log)
rm -f target/*.part.* target/token
cmp original target/data.bin && [ "$(ls target)" = data.bin ] && [ "$(grep -c ': done' log)" = 1 ] &&
  [ "$replayed" = 8 ] || { echo "demo: unexpected result; this is a bug" >&2; exit 1; }
echo "target/ contains exactly one file, identical to the original."
echo "One client was killed, one finished the upload, and $replayed received its result."
lockctl -q dev down
