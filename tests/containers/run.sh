#!/usr/bin/env bash
# Tests the image, the Compose file and the Helm chart. README.md describes how.
#
#   tests/containers/run.sh ARCHIVE [PART...]     the parts are manifests, compose, chart, growth and repair
#
# Exit status: 0 passed, 1 failed, 69 a program is missing, 77 skipped because this user may not run containers.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
test_name=containers
. "$here/../lib/cluster.sh"

[ -f "${1:-}" ] || die 64 "pass the archive that ./dev image has built"
require containers lockctl raftsim runc umoci dnsmasq ip openssl python3 etcd kube-apiserver kube-controller-manager \
  kubectl helm docker-compose
[ "$(id -u)" = 0 ] || die 77 "skipped: this needs root"
require_namespaces --net ip link add probe type bridge
set_up
code=0
# The shell stays the first process, which has to reap orphans.
timeout --foreground --signal KILL 1800 "${isolated[@]}" sh -c 'python3 -uB "$@"; exit' sh "$here/main.py" \
  "$directory" "$@" &
wait $! || code=$?
[ $code != 0 ] || exit 0
keep_directory=yes
[ $code != 137 ] || echo "containers: timed out after 30 minutes" >&2
die 1 "the logs are in $directory/logs"
