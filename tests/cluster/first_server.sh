#!/usr/bin/env bash
# Runs the command blocks of docs/first-server.md on three machines, while a client with default timeouts keeps taking a
# lock. Functions replace apt and systemctl; tests/packaging/service.sh tests the packages under a real systemd.
#
#   tests/cluster/first_server.sh         lockd and lockctl on PATH
#
# Exit status: 0 everything matches the page, 1 something does not, 77 skipped because this user may not create
# networks.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/machines.sh"

first=10.0.0.1 here=10.0.0.1
export LOCKCTL_CONFIG=$directory/$first/etc/lockctl.toml

# Each machine has the system's files in its working directory.
relocate() { sed 's|/etc/lockd|/proc/self/cwd/etc|g; s|/var/lib/lockd|/proc/self/cwd/data|g'; }

lockctl() { on $here lockctl "$@"; }
install() {
  [ "$1" != -o ] || shift 2
  command install "$@"
}
apt() {
  mkdir etc
  relocate <"$root/packaging/lockd.toml" >etc/lockd.toml
  systemctl start
}
systemctl() {
  [ "$1" = start ] || stop "$here"
  [ "$1" != stop ] || return 0
  start "$here" enter "$here" lockd --config etc/lockd.toml
  eventually 20 is_listening
}

is_listening() { [ -n "$(on $here ss -Hltn)" ]; }
commands_done() { wc -l <"$directory/worked"; }
has_done() { [ "$(commands_done)" -ge "$1" ]; }
has_three_voters() { [ "$(lockctl members | grep -c 'leader\|voter')" = 3 ]; }
take_lock() { lockctl -q run work -- true; }
next_token() { lockctl -q run probe -- printenv LOCKD_TOKEN; }
lose_disk() {
  systemctl stop
  rm -r data
  systemctl start
}

# NUMBER [MACHINE]: runs a block of the page. Block 0 is the installation, and the others are the numbered steps.
run_block() {
  local here=${2:-$first}
  awk -v wanted="$1" '/^```/ { on = $0 == "```sh" && seen++ == wanted; next } on' "$root/docs/first-server.md" |
    sed "s/^address=.*/address=$here/" | relocate >"$directory/block"
  [ -s "$directory/block" ]
  cd "$directory/$here"
  . "$directory/block" >"$directory/out" 2>&1
  cd "$directory/$first"
  say "ok      block $1 on $here"
}

exec 3>&1
trap '[ $? = 0 ] || tail -n 8 "$directory/out" >&3' EXIT
for one in 10.0.0.{1,2,3}; do machine "$one"; done
touch "$directory/worked" "$directory/$first/lockd_0.deb"

say "One server"
run_block 0
before=$(next_token)
lose_disk
succeeds "tokens keep rising after its disk is lost" test "$(next_token)" -gt "$before"
held=$(lockctl -q acquire -t 1h held)
lockctl -q kv put color blue >/dev/null

say "Three servers with TLS"
work take_lock
for step in 1 2 3; do run_block $step; done
succeeds "the commands that use plaintext have ended" eventually 20 has_done $(($(commands_done) + 2))
lockctl -q run long -- sh -c 'touch started; until [ -e finish ]; do sleep 0.1; done' &
long=$!
eventually 20 test -e started
run_block 4
run_block 5
run_block 6 10.0.0.2
run_block 6 10.0.0.3
run_block 7
succeeds "three servers vote" has_three_voters
refused "a plaintext client is refused" "requires TLS" \
  lockctl --config none --endpoints $first --timeout 1s run deploy -- true

say "The first server loses its disk"
before=$(next_token)
lose_disk
succeeds "it catches up" lockctl health --wait 1m
succeeds "three servers vote" eventually 20 has_three_voters
succeeds "tokens continue" test "$(next_token)" -gt "$before"
succeeds "a key of the single server is kept" test "$(lockctl kv get color)" = blue
succeeds "a lock of the single server is still held" lockctl release held --token "$held"
touch finish
succeeds "a command that started before step 4 has kept its lock" wait $long
worked
[ $failures = 0 ]
