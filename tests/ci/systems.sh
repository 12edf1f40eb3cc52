#!/usr/bin/env bash
# Runs the examples of docs/ci.md and docs/simulator.md, and the GitHub Action in a container job.
#
#   tests/ci/systems.sh
#
# The tests have their own network namespace, because act connects to public addresses when it starts.
# Exit status: 0 passed, 1 failed, 69 a program is missing, 77 this user may not create namespaces.
set -euo pipefail
test_name=ci-systems
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
require ci-systems lockd lockctl raftsim node act actionlint groovy git ip unshare
isolated=(unshare --net)
[ "$(id -u)" = 0 ] || isolated+=(--map-root-user)
"${isolated[@]}" unshare --pid --fork --mount-proc true || die 77 "cannot create namespaces"
# Debian installs js-yaml in this directory.
export NODE_PATH=${NODE_PATH:+$NODE_PATH:}/usr/share/nodejs
exec "${isolated[@]}" sh -c 'ip link set lo up && exec node "$0"' "$(dirname "$0")/systems_test.mjs"
