#!/usr/bin/env bash
# Holds locks with `lockctl acquire`, `acquire --while-pid`, `lockctl flock` and the C++ library under partitions, pauses
# and kills. Each holder takes a lock of the kernel while it works, which shows any overlap. docs/guarantees.md states
# the contract.
#
#   tests/cluster/holders.sh [HOLDS [KIND...]]    HOLDS of each kind (default: 1000): acquire, warn, kill, flock, library
#
# Without a KIND, tests/scripts/acquire_forms.py and tests/cluster/steps.sh follow.
# lockd and lockctl must be on PATH, and the library in the directory net/library beside them.
# Exit status: 0 no overlap, 1 an overlap or too few faults, 77 this user cannot create network namespaces.
set -euo pipefail
self=$(readlink -f "$0")
. "$(dirname "$self")/../lib/cluster.sh"
lease=1s

# work KIND TICKS [MESSAGES]: works for TICKS times 20 ms, or until the file MESSAGES has a warning.
work() {
  local tick
  exec 9>>"$1.flock"
  flock -n 9 || echo "$token" >>"$1.overlaps"
  echo "$token" >>"$1.holds"
  for ((tick = 0; tick < $2; ++tick)); do
    [ ! -s "${3:-}" ] || break
    sleep 0.02
  done
}

# One script of the kind. The work is a command of its own, which survives if the script is killed.
script() {
  local kind=$1 ticks=$((RANDOM % 16 == 0 ? 60 : 1))
  if [ "$kind" = acquire ]; then
    token=$(lockctl -q acquire -t $lease -w 20s acquire) || exit 0
    (work acquire 1)
    lockctl -q release acquire --token "$token" || true
  elif [ "$kind" = warn ]; then
    token=$(lockctl -q acquire --while-pid $$ --on-lost warn -t $lease -w 20s warn) || exit 0
    (work warn $ticks "$2")
  elif [ "$kind" = flock ]; then
    # Each worker stands for a machine, and so has its own lock file.
    exec 8>>"${2%.*.messages}.lock"
    lockctl flock --name flock --ttl $lease -w 20 8 || exit 0
    (trap '' TERM && token=$$ && work flock $ticks)
  else
    token=$(lockctl -q acquire --while-pid $$ -t $lease -w 20s kill) || exit 0
    (trap '' TERM && work kill $ticks)
  fi
}

worker() {
  local kind=$1 round
  for ((round = 0; ; ++round)); do
    if [ "$kind" = library ]; then ./holder library || true; continue; fi
    "$self" script "$kind" "$kind.$2.$round.messages" 2>"$kind.$2.$round.messages" || true
  done
}

# Each worker has a network namespace of its own, with the address 10.9.NUMBER.2.
start_worker() {
  local kind=$1 number=$2 pid
  start "worker$number" setsid unshare --net "$self" worker "$kind" "$number"
  pid=${pids[worker$number]}
  eventually 10 test -e "worker$number.started"
  ip link add "hub$number" type veth peer name eth0 netns "$pid"
  ip address add "10.9.$number.1/24" dev "hub$number"
  ip link set "hub$number" up
  nsenter --net --target "$pid" sh -c "ip address add 10.9.$number.2/24 dev eth0 && ip link set eth0 up &&
    ip route add default via 10.9.$number.1"
  touch "worker$number.connected"
}

up_to_2500ms() { sleep "$((RANDOM % 25 / 10)).$((RANDOM % 10))"; }
processes_of() { pgrep --ns "${pids[worker$1]}" --nslist net "${@:2}" || true; }

# The contract does not cover a holder that is paused after it was told of the grant.
is_waiting() {
  local open
  open=$(ls -l "/proc/$1/fd" 2>/dev/null) || return
  [[ $open = *socket:* && $open != *.flock* && $open = *eventpoll* ]]
}

pause_one() {
  local pid
  pid=$(processes_of "$1" -x "$2" | shuf -n 1)
  [ -n "$pid" ] && kill -STOP "$pid" || return
  eventually 5 grep -q '^State:.[TZ]' "/proc/$pid/status" || return
  if [ "$2" = lock-keeper ] || is_waiting "$pid"; then up_to_2500ms && echo pause >>"$3.faults"; fi
  kill -CONT "$pid"
}

kill_one() {
  local pid
  pid=$(processes_of "$1" "${@:4}" | shuf -n 1)
  [ -n "$pid" ] && kill "-$2" "$pid" && echo kill >>"$3.faults"
}

# Drops the replies to the worker, or its requests.
partition() {
  local inside=() address=10.9.$1.2
  if ((RANDOM % 2)); then inside=(nsenter --net --target "${pids[worker$1]}") address=10.9.0.1; fi
  "${inside[@]}" ip route add blackhole "$address/32"
  up_to_2500ms
  "${inside[@]}" ip route delete blackhole "$address/32"
  echo partition >>"$2.faults"
}

disturb_worker() {
  local kind=$1 number=$2 client=lockctl
  [ "$kind" != library ] || client=holder
  while sleep "$((RANDOM % 3)).$((RANDOM % 10))"; do
    case $kind$((RANDOM % 8)) in
      *[012]) partition "$number" "$kind" ;;
      warn3 | kill3 | flock3) pause_one "$number" lock-keeper "$kind" ;;
      warn4 | kill4 | flock4) kill_one "$number" KILL "$kind" -x lock-keeper ;;
      warn5 | kill5 | flock5) kill_one "$number" "$(shuf -n 1 -e TERM KILL)" "$kind" -P "${pids[worker$number]}" ;;
      *[346]) pause_one "$number" $client "$kind" ;;
      *) kill_one "$number" KILL "$kind" -x $client ;;
    esac 2>/dev/null || true
  done
}

start_server() {
  start "server$1" lockd --insecure --data "data$1" --listen "10.9.0.1:710$1" --members "$LOCKD_ENDPOINTS"
}

disturb_a_server() {
  local server=$((RANDOM % 3 + 1))
  if ((RANDOM % 2)); then
    crash "server$server"
    start_server $server
  else
    kill -STOP "${pids[server$server]}"
    up_to_2500ms
    kill -CONT "${pids[server$server]}"
  fi
  echo server >>servers.faults
}

count() { { grep -c "${2:-.}" "$1" || true; } 2>/dev/null; }

report() {
  local kind status=0 warned
  printf '%-8s %6s %9s %11s %7s %6s %9s\n' kind holds warnings partitions pauses kills overlaps
  for kind; do
    warned=$(($(count "$kind.warnings") + $(find . -name "$kind.*.messages" -exec grep -l renew {} + | wc -l || true)))
    printf '%-8s %6d %9d %11d %7d %6d %9d\n' "$kind" "$(count "$kind.holds")" $warned \
      "$(count "$kind.faults" partition)" "$(count "$kind.faults" pause)" "$(count "$kind.faults" kill)" \
      "$(count "$kind.overlaps")"
    [ ! -s "$kind.overlaps" ] && [ "$(sort -u "$kind.faults" | wc -l)" = 3 ] || status=1
  done
  echo "$(count servers.faults) servers were killed or paused, in $SECONDS s"
  return $status
}

campaign() {
  local holds=$1 kinds=("${@:2}") kind number=0 server
  cd "$directory"
  export LOCKD_ENDPOINTS=10.9.0.1:7101,10.9.0.1:7102,10.9.0.1:7103
  ip link set lo up
  ip address add 10.9.0.1/32 dev lo
  for server in 1 2 3; do start_server $server; done
  lockctl -q run -w 30s ready -- true
  for kind in "${kinds[@]}"; do
    touch "$kind".{holds,overlaps,faults,warnings}
    for _ in 1 2 3; do
      start_worker "$kind" $((++number))
      disturb_worker "$kind" $number &
    done
  done
  for kind in "${kinds[@]}"; do
    while [ "$(count "$kind.holds")" -lt "$holds" ]; do sleep 5 && disturb_a_server; done
  done
  report "${kinds[@]}"
}

case ${1:-} in
  script) script "${@:2}" ;;
  worker)
    touch "worker$3.started"
    eventually 30 test -e "worker$3.connected"
    worker "$2" "$3" ;;
  inside)
    directory=$2
    read -ra arguments <"$directory/arguments"
    campaign "${arguments[@]}" ;;
  *)
    [[ ${1:-1} =~ ^[1-9][0-9]*$ ]] || die 64 "usage: $0 [HOLDS [acquire|warn|kill|flock|library...]]"
    require holders lockd lockctl c++ flock pgrep nsenter python3 dash zsh busybox make
    require_namespaces --net ip link add hub type veth
    set_up
    kinds=${*:2} library=$(dirname "$(type -P lockctl)")/net/library
    echo "${1:-1000} ${kinds:=acquire warn kill flock library}" >"$directory/arguments"
    [[ $kinds != *library* ]] || c++ -std=c++20 -I"$root/net/library/include" "$root/tests/library/holder.cpp" \
      -o "$directory/holder" -L"$library" -llockd -Wl,-rpath,"$library"
    timeout --foreground --signal KILL 1800 "${isolated[@]}" "$self" inside "$directory"
    [ $# -gt 1 ] || { "$root/tests/scripts/acquire_forms.py" && "$root/tests/cluster/steps.sh"; } ;;
esac
