#!/usr/bin/env bash
# Runs the steps of docs/security.md with three servers and two clients, each in its own namespace on an isolated
# network. The commands that `lockctl cert` prints are executed as printed.
#
#   tests/secure.sh         lockd and lockctl on PATH
#
# Exit status: 0 everything matches the page, 1 something does not, 77 skipped because this user may not create
# networks.
set -euo pipefail

for program in lockd lockctl ip unshare; do
  command -v $program >/dev/null || { echo "secure: $program is not on PATH; run ./dev secure" >&2; exit 69; }
done

if [ "${1:-}" != inside ]; then
  # All started processes and the network end with the first process of these namespaces.
  own=(unshare --net --mount --pid --fork --kill-child --mount-proc)
  [ "$(id -u)" = 0 ] || own+=(--user --map-root-user)
  "${own[@]}" ip link add probe type bridge 2>/dev/null ||
    { echo "secure: skipped: this user may not make network namespaces" >&2; exit 77; }
  folder=$(mktemp -d "${TMPDIR:-/tmp}/secure.XXXXXX")
  trap 'rm -rf "$folder"' EXIT
  code=0
  timeout --foreground 300 "${own[@]}" "$(readlink -f "$0")" inside "$folder" || code=$?
  [ $code != 124 ] || echo "secure: not done within five minutes" >&2
  exit $code
fi

folder=$2
servers=(10.0.0.1 10.0.0.2 10.0.0.3) alice=10.0.0.11 ci=10.0.0.12
unset "${!LOCKD_@}" XDG_CONFIG_HOME
export LOCKD_ENDPOINTS=10.0.0.1:7101,10.0.0.2:7101,10.0.0.3:7101
declare -A pids lines
failures=0 worker=

say() { printf '%s\n' "$*"; }
failed() {
  say "FAILED  $1"
  sed 's/^/        /' "$folder/out"
  failures=$((failures + 1))
}
# WHAT COMMAND…: the command must succeed.
holds() {
  local what=$1
  shift
  if "$@" >"$folder/out" 2>&1; then say "ok      $what"; else failed "$what"; fi
}
# WHAT TEXT COMMAND…: the command must fail and print TEXT.
refused() {
  local what=$1 text=$2
  shift 2
  if "$@" >"$folder/out" 2>&1 || ! grep -q -- "$text" "$folder/out"; then failed "$what"; else
    say "ok      $what: $(tail -n 1 "$folder/out" | cut -c1-100)"
  fi
}

# A machine is a network namespace and a home folder.
machine() {
  mkdir "$folder/$1"
  ip netns add "$1"
  ip link add "to-${1##*.}" type veth peer name eth0 netns "$1"
  ip link set "to-${1##*.}" master lan up
  ip -n "$1" addr add "$1/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}
# MACHINE COMMAND…: replaces this shell with the command.
enter() {
  local machine=$1
  shift
  cd "$folder/$machine"
  HOME=$folder/$machine exec ip netns exec "$machine" "$@"
}
on() { (enter "$@"); }

# These functions replace the programs in the printed commands.
ssh() { on "$@"; }
scp() {
  local to=${!#}
  cp "${@:1:$#-1}" "$folder/${to%%:*}/${to#*:}"
}
lockd() {
  local line=$* listen
  listen=${line#*--listen }
  listen=${listen%%:*}
  lines[$listen]=${line/\/var\/lib\/lockd/data}
  start "$listen"
}

start() {
  local words
  read -ra words <<<"${lines[$1]}"
  enter "$1" lockd "${words[@]}" >>"$folder/$1.log" 2>&1 &
  pids[$1]=$!
}
stop() {
  kill "${pids[$1]}"
  wait "${pids[$1]}" || :
}
all_follow() {
  local i
  for ((i = 0; i < 100; ++i)); do
    [ "$(on $alice lockctl health --output json 2>/dev/null | grep -c '"leader":[1-9]')" != 3 ] || return 0
    sleep 0.2
  done
  on $alice lockctl health
  tail -n 3 "$folder"/*.log
  return 1
}
restart_each() {
  local server
  for server in "${servers[@]}"; do
    stop "$server"
    start "$server"
    all_follow || return 1
  done
}
# Succeeds if, within ten seconds, every server's health report matches (-v: does not match) the certificate pattern.
taken_over() {
  local i
  for ((i = 0; i < 50; ++i)); do
    [ "$(on $alice lockctl health --output json | grep -o '"certificates".*' | grep -c "$@")" != 3 ] || return 0
    sleep 0.2
  done
  on $alice lockctl health --output json
  return 1
}
# Servers keep ca.crt in their home folder, and clients in their configuration folder.
copy_authorities() {
  local machine
  for machine in "${servers[@]}"; do put "$alice/ca.crt" "$machine/ca.crt"; done
  for machine in $alice $ci; do put "$alice/ca.crt" "$machine/.config/lockd/ca.crt"; done
}
copy_certificates() {
  local server
  for server in "${servers[@]}"; do put "$alice/$server.crt" "$server/$server.crt"; done
  put "$alice/ci.crt" "$ci/.config/lockd/client.crt"
}
# The copy is atomic, because a command may be reading the file.
put() {
  cp "$folder/$1" "$folder/$2.new"
  mv "$folder/$2.new" "$folder/$2"
}
# ci takes a lock repeatedly until worked() stops it.
work() {
  rm -f "$folder/enough"
  (
    until [ -e "$folder/enough" ]; do
      on $ci lockctl -q run -w 20s --timeout 20s work -- true || echo "ended with $?"
      echo once >>"$folder/worked"
    done
  ) >"$folder/refused" 2>&1 &
  worker=$!
}
worked() {
  touch "$folder/enough"
  wait "$worker"
  holds "nobody was refused meanwhile, in $(wc -l <"$folder/worked") commands" cmp "$folder/refused" /dev/null
  rm "$folder/worked"
}

mount -t tmpfs tmpfs /run
ip link add lan type bridge
ip link set lan up
for one in "${servers[@]}" $alice $ci; do machine "$one"; done
cd "$folder/$alice"

say "From nothing to three machines that trust each other"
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
holds "three servers follow one of them" all_follow
[ $failures = 0 ] || exit 1
holds "alice runs a command under a lock" on $alice lockctl run deploy -- true
holds "so does ci" on $ci lockctl run deploy -- true
say "        after $((SECONDS - began)) s"
mv "$folder/$ci/.config" "$folder/$ci/aside"
refused "plainly nobody is heard" "speaks TLS alone" on $ci lockctl --timeout 2s run deploy -- true
on $ci lockctl -q cert ca --dir other
on $ci lockctl -q cert client ci --dir other
refused "nor with a certificate of another authority" "refuses this one's certificate" \
  on $ci lockctl --timeout 2s --cert other/ci.crt --key other/ci.key --ca aside/lockd/ca.crt run deploy -- true
refused "nor does a client take strangers for the servers" "unknown authority" \
  on $ci lockctl --timeout 2s --ca other/ca.crt run deploy -- true
refused "nor whoever shows none" "show them a certificate" \
  on $ci lockctl --timeout 2s --ca aside/lockd/ca.crt run deploy -- true
mv "$folder/$ci/aside" "$folder/$ci/.config"
holds "alice gives the first rule" on $alice lockctl access allow alice to administer
refused "which keeps ci out" "ci has no right here" on $ci lockctl run deploy -- true
holds "and another, which lets it in" on $alice lockctl access allow ci to lock

say "A year later"
old=$(on $alice lockctl cert show ca.crt | grep -o 'lockd authority [0-9a-f]*')
work
on $alice lockctl -q cert renew --days 500
copy_certificates
holds "the servers have taken their new certificates over" taken_over '"is_authority":false,"left_ms":43[0-9]\{9\},'

say "Another authority"
on $alice lockctl -q cert ca --replace
copy_authorities
new=$(on $alice lockctl cert show ca.crt | grep -o 'lockd authority [0-9a-f]*' | head -n 1)
holds "is trusted beside the old one" taken_over "$new.*$old\|$old.*$new"
on $alice lockctl -q cert renew
copy_certificates
holds "has issued what all use" taken_over '"is_authority":false,"left_ms":31[0-9]\{9\},'
on $alice lockctl -q cert ca --forget-old
copy_authorities
holds "is trusted alone" taken_over -v "$old"
holds "servers that start again find each other" restart_each
worked

say "A cluster that runs plainly"
for server in "${servers[@]}"; do
  stop "$server"
  rm -r "$folder/$server/data"
  lines[$server]="--insecure ${lines[$server]#*--ca ca.crt }"
done
mv "$folder/$alice/.config" "$folder/$alice/aside"
mv "$folder/$ci/.config" "$folder/$ci/aside"
for server in "${servers[@]}"; do start "$server"; done
holds "three servers follow one of them" all_follow
work
for server in "${servers[@]}"; do lines[$server]="--cert $server.crt --key $server.key --ca ca.crt ${lines[$server]}"; done
holds "gets certificates, one server after the other" restart_each
mv "$folder/$alice/aside" "$folder/$alice/.config"
mv "$folder/$ci/aside" "$folder/$ci/.config"
for server in "${servers[@]}"; do lines[$server]=${lines[$server]/--insecure /}; done
holds "then does without plain connections" restart_each
worked
refused "after which plainly nobody is heard" "speaks TLS alone" on $ci lockctl --ca none --timeout 2s run deploy -- true

for server in "${servers[@]}"; do stop "$server"; done
[ $failures = 0 ]
