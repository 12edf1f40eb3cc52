# Machines on an isolated network, for shell tests. A test sources this file first, which runs the test again in
# namespaces of its own with the temporary `directory`. The exit status is 77 if this user may not create networks.

. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
if [ "${1:-}" != inside ]; then
  require "$test_name" lockd lockctl ip ss jq
  require_namespaces --net ip link add probe type bridge
  rerun_isolated 300
fi

directory=$2 failures=0 worker=
# Each machine has its configuration and cache in its home directory.
unset XDG_CONFIG_HOME XDG_CACHE_HOME
mount -t tmpfs tmpfs /run
ip link add lan type bridge
ip link set lan up

say() { printf '%s\n' "$*"; }
failed() {
  say "FAILED  $1"
  sed 's/^/        /' "$directory/out"
  failures=$((failures + 1))
}
# WHAT COMMAND…: the command must succeed.
succeeds() {
  local what=$1
  shift
  if "$@" >"$directory/out" 2>&1; then say "ok      $what"; else failed "$what"; fi
}
# WHAT TEXT COMMAND…: the command must fail and print TEXT.
refused() {
  local what=$1 text=$2
  shift 2
  if "$@" >"$directory/out" 2>&1 || ! grep -q -- "$text" "$directory/out"; then failed "$what"; else
    say "ok      $what: $(tail -n 1 "$directory/out" | cut -c1-100)"
  fi
}

# A machine is a network namespace and a home directory.
machine() {
  mkdir "$directory/$1"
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
  cd "$directory/$machine"
  HOME=$directory/$machine exec ip netns exec "$machine" "$@"
}
on() { (enter "$@"); }

# These functions replace the programs in commands that a test runs as written.
ssh() { on "$@"; }
scp() {
  local to=${!#}
  cp "${@:1:$#-1}" "$directory/${to%%:*}/${to#*:}"
}

# COMMAND…: repeats the command until worked() stops it.
work() {
  rm -f "$directory/enough"
  (
    until [ -e "$directory/enough" ]; do
      "$@" || echo "exited with $?"
      echo once >>"$directory/worked"
    done
  ) >"$directory/refused" 2>&1 &
  worker=$!
}
worked() {
  touch "$directory/enough"
  wait "$worker"
  succeeds "none of $(wc -l <"$directory/worked") concurrent commands failed" cmp "$directory/refused" /dev/null
  rm "$directory/worked"
}
