# Sourced by every script of these tests, in an empty directory. It hides the configuration of the machine.
set -euo pipefail
test_name=reference
. "$SOURCE/tests/lib/cluster.sh"
set_up "$PWD"
unset "${!XDG_@}"
export HOME=$PWD TZ=UTC LC_ALL=C

# Starts, or restarts, a cluster of one server with TLS on $port and $redis_port. lockctl then has the
# account "admin".
start_server() {
  local members=()
  if [ ! -d data ]; then
    members=(--members "127.0.0.1:$port")
    lockctl cert ca --dir certs
    lockctl cert server --dir certs 127.0.0.1
    lockctl cert client --dir certs admin
  fi >/dev/null 2>>lockctl.log
  lockd_data=data start_lockd 0 lockd "${members[@]}" --loops 1 --redis "127.0.0.1:$redis_port" \
    --cert certs/127.0.0.1.crt --key certs/127.0.0.1.key --ca certs/ca.crt
  export LOCKD_ENDPOINTS=127.0.0.1:$port LOCKD_CA=certs/ca.crt LOCKD_CERT=certs/admin.crt LOCKD_KEY=certs/admin.key
  eventually 60 lockctl --timeout 1s ls
}
