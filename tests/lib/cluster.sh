# Processes, ports and local clusters for shell tests and benchmarks. A script sources this file and calls set_up.
# It starts a default cluster with `lockctl dev up` in or below `directory`, and any other server with start_lockd.
#
# Exit status 69 means that a program is missing, and 77 that this user or kernel may not do what the test needs.

shopt -s inherit_errexit
root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
: "${test_name:=$(basename -s .sh -- "$0" | tr _ -)}"
declare -A pids=()

# die STATUS MESSAGE
die() { echo "$test_name: $2" >&2; exit "$1"; }

# require SUBCOMMAND PROGRAM...: SUBCOMMAND is the one of ./dev that provides the programs.
require() {
  local program
  for program in "${@:2}"; do
    type -P "$program" >/dev/null || die 69 "$program is not on PATH; run ./dev $1"
  done
}

# require_namespaces FLAG PROBE...: sets `isolated` to a prefix that runs a command in new mount and PID namespaces and
# in that of unshare's FLAG. All processes in them end with the command. Exits with 77 if PROBE fails there.
require_namespaces() {
  require tools unshare "$2"
  isolated=(unshare "$1" --mount --pid --fork --kill-child --mount-proc)
  [ "$(id -u)" = 0 ] || isolated+=(--user --map-root-user)
  "${isolated[@]}" "${@:2}" 2>/dev/null || die 77 "skipped: this user cannot run '${*:2}' in new namespaces"
}

# rerun_isolated SECONDS: runs this script again under `isolated` with the arguments `inside DIRECTORY`, and exits.
rerun_isolated() {
  local status=0
  set_up
  timeout --foreground --signal KILL "$1" "${isolated[@]}" "$(readlink -f "$0")" inside "$directory" &
  wait $! || status=$?
  [ $status != 137 ] || die 124 "timed out after $1 s"
  exit $status
}

# set_up [DIRECTORY]: sets `directory`, hides the caller's lockd settings, and arranges for clean_up. The default is a
# temporary directory, which is removed unless the script sets `keep_directory`.
set_up() {
  keep_directory=${1:-}
  directory=$(readlink -f "${1:-$(mktemp -d -t "$test_name.XXXXXX")}") || exit 1
  trap clean_up EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  unset "${!LOCKD_@}"
  export LOCKCTL_CONFIG=none XDG_CONFIG_HOME=$directory/.config XDG_CACHE_HOME=$directory/.cache
}

# A script redefines this function if it has something to end that is not its descendant, or that needs SIGTERM.
before_clean_up() { :; }
clean_up() {
  local status=$? pid
  set +e
  [[ $status =~ ^(0|64|69|77|130|143)$ ]] || find "$directory" -name '*.log' -size +0 -exec tail -v -n 20 {} + >&2
  before_clean_up
  {
    for pid in $(jobs -pr); do kill_tree "$pid"; done
    wait
    find "$directory" -name .lockd-dev -prune -printf '%h\0' | xargs -0rn 1 lockctl -q dev down --dir
  } >/dev/null 2>&1
  [ -n "$keep_directory" ] || rm -rf "$directory"
  exit $status
}
# The process is stopped first, so that it cannot start another child.
kill_tree() {
  local child
  kill -STOP "$1" || return
  for child in $(grep -lsx "PPid:.$1" /proc/[0-9]*/status | cut -d/ -f3); do kill_tree "$child"; done
  kill -KILL "$1"
}

# eventually SECONDS COMMAND...: repeats the command in a subshell until it succeeds. At the deadline, reports its last
# output and fails.
eventually() {
  local deadline=$((SECONDS + $1)) output
  until output=$("${@:2}" 2>&1); do
    [ $SECONDS -le $deadline ] || { echo "$test_name: '${*:2}' still fails after $1 s: $output" >&2; return 1; }
    sleep "${poll_interval:-0.02}"
  done
}

# json_is FILTER [JQ_ARG...]: succeeds if the input has JSON values and FILTER is true for the array of them.
json_is() { jq -se "length > 0 and ($1)" "${@:2}" >/dev/null; }

# Prints the median of one number per line. Fails without input.
median() {
  sort -g | awk -v OFMT=%.10g '{ v[NR] = $1 }
    END { if (!NR) exit 1; print NR % 2 ? v[(NR + 1) / 2] : (v[NR / 2] + v[NR / 2 + 1]) / 2 }'
}

# choose_ports [FIRST]: sets `port` to FIRST, or to the first of 16 unused ports. These are below the ports that
# `lockctl dev` and the kernel choose.
choose_ports() {
  port=${1:-}
  while [ -z "$port" ]; do
    port=$((10240 + RANDOM % 600 * 16))
    if grep -qs ":$(printf %03X $((port / 16))). " /proc/net/tcp{,6}; then port=; fi
  done
}
# address OFFSET...: prints the loopback addresses at these offsets from `port`, separated by commas.
address() { local offset; for offset; do echo "127.0.0.1:$((port + offset))"; done | paste -sd,; }

# start NAME COMMAND...: runs the command in the background, and appends its output to NAME.log.
start() { "${@:2}" >>"$directory/$1.log" 2>&1 & pids[$1]=$!; }
# start_lockd OFFSET LOCKD FLAG...: starts the process serverOFFSET, with its data in `lockd_data` or else dataOFFSET.
start_lockd() { start "server$1" "$2" --data "${lockd_data:-$directory/data$1}" --listen "$(address "$1")" "${@:3}"; }
is_running() { kill -0 "${pids[$1]}" 2>/dev/null; }
has_ended() { ! is_running "$1"; }
# stop NAME...: sends SIGTERM to one process after the other. Fails unless each was running and exits with 0.
stop() {
  local name
  for name; do kill "${pids[$name]}" && eventually 60 has_ended "$name" && wait "${pids[$name]}" || return; done
}
# crash NAME...: sends SIGKILL to one process after the other. Fails unless each was running.
crash() {
  local name status=0
  for name; do { kill -KILL "${pids[$name]}" && ! wait "${pids[$name]}"; } 2>/dev/null || status=1; done
  return $status
}
