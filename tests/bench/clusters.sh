# Starts local clusters for the benchmarks that source this file. They end with the script.
root=$(cd "$(dirname "$0")/../.." && pwd)
PATH=${BIN:-$root/build/release}:$PATH
folder=$(mktemp -d "${TMPDIR:-/tmp}/groups.XXXXXX")
cleanup() {
  local cluster
  for cluster in "$folder"/*/; do lockctl -q dev down --dir "$cluster" >/dev/null 2>&1 || :; done
  rm -rf "$folder"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
unset "${!LOCKD_@}"

in_cluster() { (cd "$folder/$1" && shift && lockctl "$@"); }
median() { sort -g | awk '{ v[NR] = $1 } END { print (NR % 2) ? v[(NR + 1) / 2] : (v[NR / 2] + v[NR / 2 + 1]) / 2 }'; }

# up NAME SERVERS LOOPS
up() {
  mkdir "$folder/$1"
  LOCKD_LOOPS=$3 in_cluster "$1" -q dev up --servers "$2" >/dev/null
}
down() { in_cluster "$1" -q dev down && rmdir "$folder/$1"; }
# NAME FIELD: prints that field of each server, separated by commas.
of_servers() { in_cluster "$1" --output json dev status | jq -sr "[.. | .$2? // empty] | unique | join(\",\")"; }
endpoints() { of_servers "$1" endpoint; }
peak_mib() {
  local pid
  for pid in $(of_servers "$1" pid | tr , ' '); do grep VmHWM "/proc/$pid/status"; done | awk '{ sum += $2 } END { printf "%.0f", sum / 1024 }'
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
# its warm-up.
load() {
  local bench tries
  in_cluster "$1" --output result bench --clients "$2" --warmup 2s --secs "${SECS:-3}s" --workload uncontended >"$folder/result" &
  bench=$!
  for ((tries = 0; $3 > 1; ++tries)); do
    sleep 0.3
    ! in_cluster "$1" -q groups spread "$3" 2>"$folder/refusal" || break
    [ "$tries" -lt 4 ] || { cat "$folder/refusal" >&2; return 1; }
  done
  wait "$bench"
  sed 's/^RESULT //' "$folder/result"
}
