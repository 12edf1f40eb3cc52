# Machines on an isolated network, for shell tests. A test sources this file first, which runs the test again in
# namespaces of its own with the temporary `directory`. The exit status is 77 if this user may not create networks.

test_name=$(basename "$0" .sh)
test_name=${test_name//_/-}
for program in lockd lockctl ip unshare; do
  command -v $program >/dev/null || { echo "$test_name: $program is not on PATH; run ./dev $test_name" >&2; exit 69; }
done

if [ "${1:-}" != inside ]; then
  # All started processes and the network end with the first process of these namespaces.
  own=(unshare --net --mount --pid --fork --kill-child --mount-proc)
  [ "$(id -u)" = 0 ] || own+=(--user --map-root-user)
  "${own[@]}" ip link add probe type bridge 2>/dev/null ||
    { echo "$test_name: skipped: this user cannot create network namespaces" >&2; exit 77; }
  directory=$(mktemp -d "${TMPDIR:-/tmp}/$test_name.XXXXXX")
  trap 'rm -rf "$directory"' EXIT
  code=0
  timeout --foreground 300 "${own[@]}" "$(readlink -f "$0")" inside "$directory" || code=$?
  [ $code != 124 ] || echo "$test_name: timed out after five minutes" >&2
  exit $code
fi

directory=$2 failures=0 worker=
unset "${!LOCKD_@}" XDG_CONFIG_HOME XDG_CACHE_HOME
export LOCKCTL_CONFIG=none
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
