#!/usr/bin/env bash
# Measures how long checking a history takes. With Go and PORCUPINE=FOLDER, a checkout of
# github.com/anishathalye/porcupine, Porcupine checks the same histories, for at most 60 s each.
#
# usage: tests/bench/checker.sh [ROUNDS]
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/histories"
"$root/build/release/checker_bench" "${1:-5}" "${PORCUPINE:+$work/histories}"
[ -n "${PORCUPINE:-}" ] || exit 0
cp "$root/tests/bench/porcupine/main.go" "$work"
cp -r "$PORCUPINE" "$work/porcupine"
version=$(go version | grep -o 'go1\.[0-9]*' | head -n 1)
sed -i "s/^go 1\..*/go ${version#go}/" "$work/porcupine/go.mod"
cat >"$work/go.mod" <<TEXT
module porcupine_bench

go ${version#go}

require github.com/anishathalye/porcupine v0.0.0

replace github.com/anishathalye/porcupine => ./porcupine
TEXT
(cd "$work" && GOFLAGS=-mod=mod GOPROXY=off go build -o judge .)
printf '\n%s\n' 'Porcupine: history, calls, ms, verdict'
for history in "$work"/histories/*.jsonl; do
  (cd "$work/histories" && "$work/judge" "$(basename "$history")") || echo "$(basename "$history") out of memory"
done
