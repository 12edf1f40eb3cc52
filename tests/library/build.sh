#!/usr/bin/env bash
# Another project builds against the installed library, and against this repository among its own sources, and
# takes locks of a real server.
#
#   tests/library/build.sh BUILD     the folder of a build with lockd, lockctl and the library
#
# Exit status: 0 all is as docs/library.md says, 1 something is not.
set -euo pipefail
source=$(readlink -f "$(dirname "$0")/../..") build=$(readlink -f "$1")
folder=$build/tests/library
unset "${!LOCKD_@}"
export LOCKCTL_CONFIG=none XDG_CONFIG_HOME=$folder/no-configuration PATH=$build:$PATH
rm -rf "$folder"
mkdir -p "$folder/project"
cd "$folder"
server=
end() {
  [ -z "$server" ] || kill "$server"
  [ ! -d .lockd-dev ] || lockctl -q dev down
}
trap end EXIT

cp "$source"/tests/library/{CMakeLists.txt,checks.cpp} project
awk '/^```cpp$/ {on = !seen++; next} /^```$/ {on = 0} on' "$source/docs/library.md" >project/example.cpp

# Warnings and optimisation are other tests' concern.
project() {
  cmake -G Ninja -S project -B "$1" -DCMAKE_BUILD_TYPE=Debug -DCMAKE_CXX_FLAGS_DEBUG=-O0 "${@:2}" &&
    cmake --build "$1"
}
built() {
  project "$@" >"$1.log" 2>&1 || { cat "$1.log"; exit 1; }
  echo "ok      $1 is built, after $SECONDS s"
}

# Runs the programs against a cluster of one server, which is killed when a check requests it.
run_checks() {
  local word token
  endpoint=$(lockctl -q dev up --servers 1)
  export LOCKD_ENDPOINTS=$endpoint
  "$1/example" | grep 'deploying with token [1-9]'
  # Under the same lock, the example re-acquires it.
  lockctl -q run deploy -- "$1/example" | grep 'deploying with token [1-9]'
  "$1/checks" | while read -r word token; do
    case $word in
      break) lockctl -q break broken --token "$token" --reason tested ;;
      end) lockctl -q dev kill leader ;;
    esac
  done
  lockctl -q dev down
  unset LOCKD_ENDPOINTS
}

# Runs the example against a server that requires certificates, on the port that has just become free.
run_with_certificates() {
  mkdir tls
  lockctl -q cert ca --dir tls
  lockctl -q cert server --dir tls 127.0.0.1 >/dev/null
  lockctl -q cert client --dir tls tester >/dev/null
  lockd --data tls/data --listen "$endpoint" --bootstrap "$endpoint" --ca tls/ca.crt \
    --cert tls/127.0.0.1.crt --key tls/127.0.0.1.key 2>tls/log &
  server=$!
  env LOCKD_ENDPOINTS="$endpoint" LOCKD_CA=tls/ca.crt LOCKD_CERT=tls/tester.crt LOCKD_KEY=tls/tester.key \
    "$1/example" | grep 'deploying with token 1'
  env LOCKD_ENDPOINTS="$endpoint" LOCKD_CA="$(cat tls/ca.crt)" LOCKD_CERT="$(cat tls/tester.crt)" \
    LOCKD_KEY="$(cat tls/tester.key)" "$1/example" | grep 'deploying with token [1-9]'
  kill "$server"
  wait "$server"
  server=
}

cmake --install "$build" --prefix "$folder/prefix" >/dev/null
# A program that was linked against a release finds the library, and every symbol that it had.
released=$(find prefix -name liblockd.so.0.2)
missing=$(nm -D --defined-only "$released" | awk '{print $3}' | grep -vxFf - "$source"/tests/released/*/liblockd.symbols || :)
[ -z "$missing" ] || { echo "FAILED  the library lacks symbols of a release: $missing"; exit 1; }
built installed -DCMAKE_PREFIX_PATH="$folder/prefix"
run_checks installed
run_with_certificates installed

git init -q -b main repository
git -C "$source" ls-files -z --cached --others --exclude-standard |
  tar -C "$source" --null --ignore-failed-read -T - -cf - | tar -xf - -C repository
git -C repository add -A
git -C repository -c user.name=test -c user.email=test@example.invalid commit -q -m library
built fetched -DLOCKD_REPOSITORY="file://$folder/repository"
if cmake --build fetched --target help | grep -E '^(lockd|lockctl|raftsim|test_.*|net):'; then
  echo "FAILED  a project that wants the library alone gets more"
  exit 1
fi
run_checks fetched
