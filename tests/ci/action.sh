#!/usr/bin/env bash
# Tests the GitHub Action with the lockd and lockctl in a directory.
#
#   tests/ci/action.sh DIRECTORY
#
# Exit status: 0 passed, 1 failed, 69 Node.js is missing.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
require surroundings node
# The action waits for the orphans in its session, so those of other tests must not be in it.
PATH=$(readlink -f "$1"):$PATH exec setsid --wait node "$(dirname "$0")/action_test.mjs"
