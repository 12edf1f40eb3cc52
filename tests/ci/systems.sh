#!/usr/bin/env bash
# Runs the examples of docs/ci.md, and the GitHub Action in a container job.
#
#   tests/ci/systems.sh
#
# The tests have their own network namespace, because act connects to public addresses when it starts.
# Exit status: 0 passed, 1 failed, 69 a program is missing, 77 this user may not create namespaces.
set -euo pipefail
for program in lockd lockctl node act actionlint groovy git ip; do
  command -v $program >/dev/null || { echo "ci-systems: $program is not on PATH; run ./dev ci-systems" >&2; exit 69; }
done
isolated=(unshare --net)
[ "$(id -u)" = 0 ] || isolated+=(--map-root-user)
"${isolated[@]}" unshare --pid --fork --mount-proc true || { echo "ci-systems: cannot create namespaces" >&2; exit 77; }
# Debian installs js-yaml in this directory.
export NODE_PATH=${NODE_PATH:+$NODE_PATH:}/usr/share/nodejs
exec "${isolated[@]}" sh -c 'ip link set lo up && exec node "$0"' "$(dirname "$0")/systems_test.mjs"
