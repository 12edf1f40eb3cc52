#!/usr/bin/env bash
# Runs the command blocks of docs/first-server.md on five servers and a client: containers with the packages and
# systemd, on a network of their own. A function replaces ssh.
#
#   tests/packaging/cluster_setup.sh PACKAGES       the folder that ./dev package has written; ./dev service runs both
#
# Exit status: 0 everything matches the page, 1 something does not, 69 a program is missing, 77 skipped because this
# user or kernel may not run a container.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
. "$root/tests/lib/systemd_container.sh"

servers=(10.0.0.{1..5}) client=10.0.0.9 own=10.0.0.8
network_of() { nsenter --net --target "$(init_of "$1")" ip "${@:2}"; }
for host in $own $client "${servers[@]}"; do
  boot "$host"
  [ "$host" != $own ] || network_of $own link add lan up type bridge
  network_of $own link add "to-${host##*.}" up master lan type veth peer name eth0 netns "$(init_of "$host")"
  network_of "$host" address add "$host/24" dev eth0
  network_of "$host" link set eth0 up
  in_container "$host" sh -c 'dpkg -i /packages/lockctl_*.deb' >/dev/null
done

ssh() {
  local host=$1
  shift
  [ "$1" != sudo ] || shift
  in_container "$host" sh -c "$*"
}
# The user's directory is the same inside and outside of the container.
mkdir "$directory/packages/own"
cd "$directory/packages/own"
lockctl() { in_container $own env -C /packages/own lockctl "$@"; }
install_afresh() {
  for host; do ssh "$host" 'dpkg -P lockd; dpkg -i /packages/lockd_*.deb' >>"$directory/dpkg.txt" 2>&1; done
}

block() {
  awk -v heading="$1" '/^#+ [A-Z]/ { here = substr($0, index($0, " ") + 1) == heading }
    here && /^```/ { if (on) exit; on = $0 == "```sh"; next } on' "$root/docs/first-server.md" | grep .
}
# HEADING [SED-SCRIPT]: runs the first `sh` block of that section, and keeps its output in out.log.
follow() {
  local began=$SECONDS
  block "$1" | sed "${2:-}" >../block
  . ../block >"$directory/out.log" 2>&1
  echo "ok      $1 ($((SECONDS - began)) s)"
}
# WHAT COMMAND…
expect() {
  "${@:2}" || die 1 "FAILED  $1"
  echo "ok      $1"
}
said() { [ "$(grep -c "$2" "$directory/out.log")" = "$1" ]; }
processes() { for host in "${servers[@]:0:$1}"; do ssh "$host" systemctl show lockd -P MainPID; done; }
next_token() { lockctl -q run probe -- printenv LOCKD_TOKEN; }
# FILTER: succeeds if it is true for the health of every server.
all_report() { lockctl -o json health | json_is "all($1)"; }
has_three_voters() { lockctl health --wait 1m --voters 3 && all_report '.node != 1'; }

# The first certificates are short, so that the last step has some to renew.
short='s/^lockctl cluster .*/& --days 7/'
install_afresh "${servers[@]}"
follow "Three servers with TLS" "$short"
expect "the unused servers were replaced" said 3 "had never stored anything"
first=$(processes 3)
follow "Three servers with TLS" "$short"
expect "the second run changes nothing" said 4 "nothing changed"
follow "Add a client" "$short"
expect "the client takes a lock" ssh $client lockctl run deploy -- true
follow "Add servers" "$short"
expect "the first three only reload" test "$(processes 3)" = "$first"
expect "every server has the new list" eventually 10 all_report '.list_differences == [] and (.members | length) == 5'
all=$(processes 5)
follow "Add servers"
expect "the certificates are renewed" eventually 20 all_report 'all(.certificates[]; .left_ms > 300 * 864e5)'
expect "without a restart" test "$(processes 5)" = "$all"

client_works() { ssh $client lockctl run deploy -- true; }
is_refused() { ! lockctl -q --timeout 5s "$@" 2>/dev/null; }
# STEP: the client must work after the servers have that step, and after it has it too.
rotate() {
  lockctl -q cluster rotate "$1"
  [ -e cluster.toml ] || lockctl -q cluster init production "${servers[@]}"
  lockctl -q cluster client ci
  for host in "${servers[@]}"; do ssh "$host" lockd setup - <"$host.bundle" >/dev/null; done
  expect "the client works during '$1'" client_works
  ssh $client lockctl -q cluster install - <ci.bundle
  expect "and after it" eventually 20 client_works
}
expect "a client is no administrator" is_refused --config ci.bundle backup ci.backup
expect "a purge deletes the key" ssh 10.0.0.2 'dpkg -P lockd >/dev/null && test ! -e /etc/lockd'
install_afresh 10.0.0.2
follow "Replace a machine"
cp -r . ../stolen
for step in start switch finish; do rotate $step; done
expect "the stolen administrator is refused" eventually 20 is_refused --config ../stolen/root.bundle ls
rm ./*
for host in "${servers[@]}"; do
  expect "root on $host administers" ssh "$host" \
    lockctl -q --endpoints unix:/run/lockd/lockd.sock access allow bob to administer
done
ssh 10.0.0.1 cat /etc/lockd/ca.crt >ca.crt
for step in start switch finish; do rotate $step; done
expect "the founder administers with a new directory" lockctl -q cluster client carol --admin

install_afresh "${servers[@]}"
rm ./*
ssh $own 'rm -r "$HOME/.config/lockd"'
expect "one server works" ssh 10.0.0.1 "$(block "Start with one server")"
held=$(ssh 10.0.0.1 lockctl -q acquire -t 1h held)
follow "Three servers with TLS"
expect "the used server keeps its data" said 1 "kept the data"
follow "Grow it to three"
before=$(next_token)
install_afresh 10.0.0.1
ssh 10.0.0.1 sudo lockd setup - <10.0.0.1.bundle >/dev/null
expect "the first server is replaced after the loss of its disk" eventually 60 has_three_voters
expect "tokens continue" test "$(next_token)" -gt "$before"
expect "a lock of the single server is still held" ssh 10.0.0.1 lockctl release held --token "$held"
