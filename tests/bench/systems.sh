# The systems that tests/bench.sh, one_shot.sh and protocols.sh compare. Each runs on loopback, with its data in `directory`.
. "$(dirname "${BASH_SOURCE[0]}")/clusters.sh"
unset "${!ETCD_@}" "${!ETCDCTL_@}" "${!REDISCLI_@}"
export LC_ALL=C ETCDCTL_API=3
choose_ports

# A system is lockd0 for this tree, lockd1 and so on for other builds, etcd, redis or floor.
systems=()
declare -A labels=([lockd0]=lockd [etcd]=etcd [redis]=Redis [floor]=floor) programs=() addresses=() server_pids=()

# choose_systems KNOWN [DIR...]: fills `systems` with those of ONLY, or else all KNOWN ones, and the builds in the DIRs.
choose_systems() {
  local name build
  programs[lockd0]=$(dirname "$(type -P lockctl)")
  for name in ${ONLY:-$1}; do
    [[ " $1 " = *" $name "* ]] || die 64 "ONLY has '$name'; use some of: $1"
    [ "$name" != lockd ] || systems=(lockd0)
  done
  for build in "${@:2}"; do
    [[ -x $build/lockd && -x $build/lockctl ]] || die 64 "'$build' is not a directory with lockd and lockctl"
    name=lockd${#programs[@]}
    programs[$name]=$(realpath "$build")
    labels[$name]="lockd $(basename "${programs[$name]%/bin}")"
    systems+=("$name")
  done
  for name in $1; do [[ $name = lockd || " ${ONLY:-$1} " != *" $name "* ]] || systems+=("$name"); done
}
is_chosen() { [[ " ${systems[*]} " = *" $1 "* ]]; }

# clean_up prints the servers' logs after a failure, so the reason is kept in a file and printed after them.
fail() { echo "$test_name: $1" >>"$directory/errors"; exit 1; }
before_clean_up() { [ ! -s "$directory/errors" ] || cat "$directory/errors" >&2; }

# require_count NAME VALUE...
require_count() {
  local value
  for value in "${@:2}"; do [[ $value =~ ^[1-9][0-9]*$ ]] || die 64 "$1: '$value' is not a positive integer"; done
}

start_etcd() {
  local member
  require bench etcd etcdctl
  for member in 1 2 3; do
    start "etcd$member" etcd --name "$member" --data-dir "$directory/etcd$member" \
      {--listen-client-urls,--advertise-client-urls}="http://$(address "$member")" \
      {--listen-peer-urls,--initial-advertise-peer-urls}="http://$(address $((member + 3)))" \
      --initial-cluster "1=http://$(address 4),2=http://$(address 5),3=http://$(address 6)"
    server_pids[etcd]+=" ${pids[etcd$member]}"
  done
  addresses[etcd]=$(address 1 2 3)
  poll_interval=0.2 eventually 30 etcdctl --endpoints "${addresses[etcd]}" endpoint health
}

start_redis() {
  require bench redis-server redis-cli
  start redis redis-server --bind 127.0.0.1 --port "$port" --dir "$directory" --save '' --appendonly yes \
    --appendfsync always
  server_pids[redis]=${pids[redis]}
  addresses[redis]=$(address 0)
  eventually 10 redis-cli -e -p "$port" ping
}

# start_systems [OPTION...]: the options are for `lockctl dev up`. The floor's driver starts its own servers.
start_systems() {
  local system
  for system in "${systems[@]}"; do
    case $system in
      etcd | redis) "start_$system" ;;
      lockd*)
        PATH=${programs[$system]}:$PATH up "$system" 3 '' "$@"
        addresses[$system]=$(endpoints "$system")
        server_pids[$system]=$(of_servers "$system" pid | tr , ' ')
        ;;
    esac
  done
}

# A cluster that has lost a server still replies, but its measurements are those of another configuration.
check_servers() {
  local system pid
  for system in "${!server_pids[@]}"; do
    for pid in ${server_pids[$system]}; do
      [ -e "/proc/$pid/exe" ] || fail "a server of ${labels[$system]} has ended"
    done
  done
}

# These jq functions format an array of the results of rounds. The spread is the largest difference between a round's
# throughput and the median.
table_functions='
  def median(field): map(field) | sort | (.[(length - 1) / 2 | floor] + .[length / 2 | floor]) / 2;
  def grouped: round | if . < 1000 then tostring else "\(. / 1000 | floor | grouped),\("\(. + 1000)"[-3:])" end;
  def spread: median(.per_s) as $rate | "\(map(.per_s / $rate - 1 | fabs) | max * 100 | round)%";
  def row: "| \(map(tostring) | join(" | ")) |";'

describe_setup() {
  local file_system
  file_system=$(df --output=fstype "$directory" | tail -n 1)
  echo "$(nproc) cores, $file_system, load average $(cut -d' ' -f1 /proc/loadavg) at the end."
  ! is_chosen etcd || etcd --version | sed -n 's/^etcd Version: \(.*\)/etcd \1./p'
  ! is_chosen redis || redis-server --version | sed 's/.* v=\([^ ]*\).*/Redis \1./'
  [ "$file_system" != tmpfs ] || echo 'Warning: a sync costs nothing on tmpfs. Set TMPDIR to a directory on a disk.'
}
