# Named clusters and loads for the benchmarks that source this file. The programs are those of BIN or build/release.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../lib/cluster.sh"
PATH=$(realpath -m "${BIN:-$root/build/release}"):$PATH
require bench lockd lockctl jq
set_up

in_cluster() { (cd "$directory/$1" && shift && lockctl "$@"); }
# result_field FILTER: applies FILTER to the input, which is the output of `lockctl --output result bench`.
result_field() { sed 's/^RESULT //' | jq -cser ".[0] | values | $1 | values" | grep .; }

# up NAME SERVERS [LOOPS [OPTION...]]
up() {
  mkdir "$directory/$1"
  (cd "$directory/$1" && env ${3:+"LOCKD_LOOPS=$3"} lockctl -q dev up --dir . --servers "$2" "${@:4}" >/dev/null)
}
down() { in_cluster "$1" -q dev down && rmdir "$directory/$1"; }
# NAME FIELD: prints that field of each server, separated by commas.
of_servers() { in_cluster "$1" --output json dev status | jq -sr "[.. | .$2? // empty] | unique | join(\",\")"; }
endpoints() { of_servers "$1" endpoint; }
peak_mib() {
  local pid
  for pid in $(of_servers "$1" pid | tr , ' '); do grep VmHWM "/proc/$pid/status"; done |
    awk '{ sum += $2 } END { printf "%.0f", sum / 1024 }'
}

# add_groups NAME COUNT REPLICAS: gives each group to the one of its servers that leads the fewest groups.
add_groups() {
  local group servers server best
  local -A led=()
  in_cluster "$1" -q groups set --manual --replicas "$3"
  in_cluster "$1" -q groups add "$2"
  while read -r group servers; do
    [ "$group" != 0 ] || [ "$3" = all ] || continue
    best=''
    for server in $servers; do [ -n "$best" ] && [ "${led[$server]:-0}" -ge "${led[$best]:-0}" ] || best=$server; done
    led[$best]=$((${led[$best]:-0} + 1))
    in_cluster "$1" -q groups lead "$group" "$best"
  done < <(in_cluster "$1" groups --output json | jq -r '"\(.group) \(.servers | join(" "))"')
}

# load NAME CLIENTS GROUPS: prints the result as JSON. The names exist once the load has started, and are spread during
# its warm-up. A name is listed only while it is held, so no condition shows that all clients have started.
load() {
  in_cluster "$1" --output result bench --clients "$2" --warmup 2s --secs "${SECS:-3}s" --workload uncontended \
    >"$directory/result" &
  [ "$3" = 1 ] || { sleep 0.3; poll_interval=0.3 eventually 2 in_cluster "$1" -q groups spread "$3"; }
  wait $!
  result_field . <"$directory/result"
}
