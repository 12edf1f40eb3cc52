#!/usr/bin/env bash
# Tests the image, the Compose file and the Helm chart. README.md describes how.
#
#   tests/containers/run.sh ARCHIVE [PART...]     the parts are manifests, compose, chart and growth
#
# Exit status: 0 passed, 1 failed, 77 skipped because this user may not run containers.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")

[ -f "${1:-}" ] || { echo "containers: pass the archive that ./dev image has built" >&2; exit 64; }
for program in lockctl raftsim runc umoci dnsmasq ip openssl python3 etcd kube-apiserver \
  kube-controller-manager kubectl helm docker-compose; do
  command -v $program >/dev/null ||
    { echo "containers: $program is not on PATH; run ./dev containers" >&2; exit 69; }
done

# All started processes, mounts and the network end with the first process of these namespaces.
own=(unshare --net --mount --pid --fork --kill-child --mount-proc)
if [ "$(id -u)" != 0 ] || ! "${own[@]}" ip link add probe type bridge 2>/dev/null; then
  echo "containers: skipped: this needs root and network namespaces" >&2
  exit 77
fi
directory=$(mktemp -d "${TMPDIR:-/tmp}/containers.XXXXXX")
code=0
# The shell stays the first process, which has to reap orphans.
timeout --foreground 1800 "${own[@]}" sh -c 'python3 -uB "$@"; exit' sh "$here/main.py" "$directory" "$@" ||
  code=$?
if [ $code = 0 ]; then
  rm -rf "$directory"
  exit
fi
[ $code != 124 ] || echo "containers: timed out after 30 minutes" >&2
echo "containers: the logs are in $directory/logs" >&2
exit 1
