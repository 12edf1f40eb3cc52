#!/usr/bin/env bash
# Prints the elapsed time and the CPU time of every test in seconds, beginning with the most CPU time. That includes the
# processes which the test has waited for, but not shared or detached servers.
#
#   tests/times.sh REPORT...     such as build/*/reports/*.xml, which `./dev test` writes
set -euo pipefail
[ $# != 0 ] || { echo "usage: tests/times.sh REPORT..." >&2; exit 64; }
printf '%8s %8s  %s\n' elapsed CPU test
awk '
  function after(prefix) {
    return match($0, prefix "\"[^\"]*\"") ? substr($0, RSTART + length(prefix) + 1, RLENGTH - length(prefix) - 2) : ""
  }
  BEGIN { RS = "<testcase" }
  FNR > 1 {
    name = after(" classname=") "." after(" name=")
    printf "%8.2f %8.2f  %s\n", after(" time="), after("cpu_ms\" value=") / 1000, name
  }
' "$@" | LC_ALL=C sort -k 2,2rn
