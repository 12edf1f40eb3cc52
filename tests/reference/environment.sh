# Sourced by every script of these tests, in an empty directory. It hides the configuration of the machine.
set -euo pipefail
unset ${!LOCKD_*} ${!XDG_*}
export HOME=$PWD TZ=UTC LC_ALL=C

# eventually COMMAND...: repeats the command until it succeeds. The test's timeout limits the wait.
eventually() { until "$@" >/dev/null 2>&1; do sleep 0.02; done; }

# Starts, or restarts, a cluster of one server with TLS on $port and $redis_port. lockctl then has the
# account "admin".
start_server() {
  local bootstrap=()
  if [ ! -d data ]; then
    bootstrap=(--bootstrap "127.0.0.1:$port")
    lockctl cert ca --dir certs
    lockctl cert server --dir certs 127.0.0.1
    lockctl cert client --dir certs admin
  fi >/dev/null 2>>lockctl.log
  lockd --data data --listen "127.0.0.1:$port" "${bootstrap[@]}" --loops 1 --redis "127.0.0.1:$redis_port" \
    --cert certs/127.0.0.1.crt --key certs/127.0.0.1.key --ca certs/ca.crt >>server.log 2>&1 &
  server=$!
  export LOCKD_ENDPOINTS=127.0.0.1:$port LOCKD_CA=certs/ca.crt LOCKD_CERT=certs/admin.crt LOCKD_KEY=certs/admin.key
  until lockctl --timeout 1s ls >/dev/null 2>&1; do kill -0 "$server"; done
}

clean_up() {
  local status=$?
  exec 2>/dev/null
  kill -KILL $(jobs -p) || :
  [ ! -d .lockd-dev ] || lockctl dev down >/dev/null 2>&1
  wait
  [ $status = 0 ] || cat ./*.log
  exit $status
}
trap clean_up EXIT
