#!/usr/bin/env bash
# Runs the steps that `lockctl cert` prints with three servers and two clients, each in its own namespace on an isolated
# network. The commands that `lockctl cert` prints are executed as printed.
#
#   tests/cluster/secure.sh         lockd and lockctl on PATH
#
# Exit status: 0 everything matches the page, 1 something does not, 77 skipped because this user may not create
# networks.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/machines.sh"

servers=(10.0.0.1 10.0.0.2 10.0.0.3) alice=10.0.0.11 ci=10.0.0.12
export LOCKD_ENDPOINTS=10.0.0.1:7101,10.0.0.2:7101,10.0.0.3:7101
declare -A lines

# This function replaces the program in the printed commands.
lockd() {
  local line=$* listen
  listen=${line#*--listen }
  listen=${listen%%:*}
  lines[$listen]=${line/\/var\/lib\/lockd/data}
  start_server "$listen"
}

start_server() {
  local arguments
  read -ra arguments <<<"${lines[$1]}"
  start "$1" enter "$1" lockd "${arguments[@]}"
}
# FILTER: succeeds if it is true for the health report of each server.
all_report() {
  local reports
  reports=$(on $alice lockctl health --output json) || :
  json_is "length == 3 and all(.reachable and ($1))" <<<"$reports" || { echo "$reports"; return 1; }
}
all_follow() { eventually 30 all_report '.leader > 0'; }
restart_each() {
  local server
  for server in "${servers[@]}"; do stop "$server" && start_server "$server" && all_follow || return 1; done
}
# DAYS: waits until each server's own certificate has about this many days left.
valid_for() {
  eventually 15 all_report "any(.certificates[]; .is_authority == false and (.left_ms / 864e5 - $1 | fabs) < 2)"
}
# NAME…: waits until each server trusts exactly these CAs.
trusted() {
  local names
  names=$(jq -nc '$ARGS.positional | sort' --args "$@")
  eventually 15 all_report "[.certificates[] | select(.is_authority).name] | sort == $names"
}
# Servers keep ca.crt in their home directory, and clients in their configuration directory.
copy_cas() {
  local machine
  for machine in "${servers[@]}"; do put "$alice/ca.crt" "$machine/ca.crt"; done
  for machine in $alice $ci; do put "$alice/ca.crt" "$machine/.config/lockd/ca.crt"; done
}
copy_certificates() {
  local server kind
  for kind in key crt; do
    for server in "${servers[@]}"; do put "$alice/$server.$kind" "$server/$server.$kind"; done
  done
  for kind in key crt; do put "$alice/ci.$kind" "$ci/.config/lockd/client.$kind"; done
}
# The copy is atomic, because a command may be reading the file.
put() {
  cp "$directory/$1" "$directory/$2.new"
  mv "$directory/$2.new" "$directory/$2"
}
take_lock() { on $ci lockctl -q run -w 20s --timeout 20s work -- true; }

for one in "${servers[@]}" $alice $ci; do machine "$one"; done
cd "$directory/$alice"

say "Set up mutual TLS"
began=$SECONDS
{
  on $alice lockctl cert ca
  on $alice lockctl cert server "${servers[@]}" | tee servers.sh
  on $alice lockctl cert client alice --install
  on $alice lockctl cert client ci | tee client.sh
} >/dev/null
. ./servers.sh
sed "s/HOST/$ci/" client.sh >client-there.sh
. ./client-there.sh
succeeds "three servers elect a leader" all_follow
[ $failures = 0 ] || exit 1
succeeds "alice runs a command under a lock" on $alice lockctl run deploy -- true
succeeds "ci runs a command under a lock" on $ci lockctl run deploy -- true
say "        after $((SECONDS - began)) s"
mv "$directory/$ci/.config" "$directory/$ci/aside"
refused "a plaintext client is refused" "requires TLS" on $ci lockctl --timeout 2s run deploy -- true
on $ci lockctl -q cert ca --dir other
on $ci lockctl -q cert client ci --dir other
refused "a certificate from another CA is refused" "rejected the local certificate" \
  on $ci lockctl --timeout 2s --cert other/ci.crt --key other/ci.key --ca aside/lockd/ca.crt run deploy -- true
refused "a client refuses servers from another CA" "signed by an unknown CA" \
  on $ci lockctl --timeout 2s --ca other/ca.crt run deploy -- true
refused "a client without a certificate is refused" "authentication required" \
  on $ci lockctl --timeout 2s --ca aside/lockd/ca.crt run deploy -- true
mv "$directory/$ci/aside" "$directory/$ci/.config"
succeeds "alice adds the first rule" on $alice lockctl access allow alice to administer
refused "ci is denied" "ci does not have the lock permission" on $ci lockctl run deploy -- true
succeeds "alice adds a rule for ci" on $alice lockctl access allow ci to lock

say "Renew certificates"
old=$(on $alice lockctl cert show ca.crt | grep -o 'lockd authority [0-9a-f]*')
work take_lock
on $alice lockctl -q cert renew --days 500
copy_certificates
succeeds "the servers reload their certificates" valid_for 500

say "Rotate the CA"
on $alice lockctl -q cert ca --replace
copy_cas
new=$(on $alice lockctl cert show ca.crt | grep -o 'lockd authority [0-9a-f]*' | head -n 1)
succeeds "both CAs are trusted" trusted "$old" "$new"
on $alice lockctl -q cert renew
copy_certificates
succeeds "all servers use certificates from the new CA" valid_for 365
on $alice lockctl -q cert ca --forget-old
copy_cas
succeeds "only the new CA is trusted" trusted "$new"
succeeds "restarted servers reconnect" restart_each
worked

say "Enable TLS on a running cluster"
for server in "${servers[@]}"; do
  stop "$server"
  rm -r "$directory/$server/data"
  lines[$server]="--insecure ${lines[$server]#*--ca ca.crt }"
done
mv "$directory/$alice/.config" "$directory/$alice/aside"
mv "$directory/$ci/.config" "$directory/$ci/aside"
for server in "${servers[@]}"; do start_server "$server"; done
succeeds "three servers elect a leader" all_follow
work take_lock
for server in "${servers[@]}"; do
  lines[$server]="--cert $server.crt --key $server.key --ca ca.crt ${lines[$server]}"
done
succeeds "a rolling restart adds certificates" restart_each
mv "$directory/$alice/aside" "$directory/$alice/.config"
mv "$directory/$ci/aside" "$directory/$ci/.config"
for server in "${servers[@]}"; do lines[$server]=${lines[$server]/--insecure /}; done
succeeds "a rolling restart turns plaintext off" restart_each
worked
refused "a plaintext client is refused" "requires TLS" on $ci lockctl --ca none --timeout 2s run deploy -- true

stop "${servers[@]}"
[ $failures = 0 ]
