#!/usr/bin/env bash
# Tests the GitHub Action with the lockd and lockctl in a directory.
#
#   tests/ci/action.sh DIRECTORY
#
# Exit status: 0 passed, 1 failed, 77 Node.js is missing.
set -euo pipefail
command -v node >/dev/null || { echo "node is not on PATH; run ./dev surroundings" >&2; exit 77; }
PATH=$(readlink -f "$1"):$PATH exec node "$(dirname "$0")/action_test.mjs"
