#!/usr/bin/env bash
# Another project builds against the library, and takes locks of a real server.
#
#   tests/library/build.sh installed BUILD     against the installed library
#   tests/library/build.sh fetched BUILD       with this repository among its own sources, which takes minutes
#
# BUILD is the folder of a build with lockd, lockctl and the library.
#
# Exit status: 0 all is as docs/library.md says, 1 something is not.
set -euo pipefail
test_name=library
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
[[ $# = 2 && $1 =~ ^(installed|fetched)$ ]] || die 64 "usage: $0 installed|fetched BUILD"
way=$1 build=$(readlink -f "$2") cache=${XDG_CACHE_HOME:-$HOME/.cache}
PATH=$build:$PATH
require test lockd lockctl cmake ninja git nm
# ccache finds the objects of a fetched library only in the same directory.
if [ "$way" = fetched ]; then
  rm -rf "$build/tests/library-fetched"
  mkdir -p "$build/tests/library-fetched"
  set_up "$build/tests/library-fetched"
else
  set_up
fi
mkdir "$directory/project"
cd "$directory"

cp "$root"/tests/library/{CMakeLists.txt,checks.cpp} project
awk '/^```cpp$/ {on = !seen++; next} /^```$/ {on = 0} on' "$root/docs/library.md" >project/example.cpp

# Warnings and optimisation are other tests' concern.
project() {
  # ccache keeps the user's cache.
  local -x XDG_CACHE_HOME=$cache
  cmake -G Ninja -S project -B "$1" -DCMAKE_CXX_FLAGS=-O0 "${@:2}" &&
    cmake --build "$1"
}
built() {
  project "$@" >"$1.log" 2>&1 || { cat "$1.log"; exit 1; }
  echo "ok      $1 is built, after $SECONDS s"
}

# Runs the programs against a cluster of one server, which is killed when a check requests it.
run_checks() {
  local endpoint word token
  endpoint=$(lockctl -q dev up --servers 1 --dir .)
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

# A program that was compiled with the header of 0.7.0 finds the lock `taken` held.
run_released_program() {
  LOCKD_ENDPOINTS=$(lockctl -q dev up --servers 1 --dir .)
  export LOCKD_ENDPOINTS
  lockctl acquire -t 1h taken >/dev/null
  mkdir -p released/lockd
  cp "$root/tests/released/ec27239/client.hpp.txt" released/lockd/client.hpp
  c++ -std=c++20 -Ireleased "$root/tests/library/released_program.cpp" -o released/program "$1" \
    -Wl,-rpath,"$(dirname "$1")"
  [ "$(LOCKD_NS='' released/program taken | paste -sd,)" = 'not held,held,held,held' ] ||
    die 1 "the program of 0.7.0 fails"
  echo "ok      a program with the header of 0.7.0 runs"
  lockctl -q dev down
  unset LOCKD_ENDPOINTS
}

# Runs the example against a server that requires certificates.
run_with_certificates() {
  mkdir tls
  lockctl -q cert ca --dir tls
  lockctl -q cert server --dir tls 127.0.0.1 >/dev/null
  lockctl -q cert client --dir tls tester >/dev/null
  choose_ports
  local endpoint=127.0.0.1:$port
  start_lockd 0 lockd --members "$endpoint" --ca tls/ca.crt --cert tls/127.0.0.1.crt --key tls/127.0.0.1.key
  env LOCKD_ENDPOINTS="$endpoint" LOCKD_CA=tls/ca.crt LOCKD_CERT=tls/tester.crt LOCKD_KEY=tls/tester.key \
    "$1/example" | grep 'deploying with token [1-9]'
  env LOCKD_ENDPOINTS="$endpoint" LOCKD_CA="$(cat tls/ca.crt)" LOCKD_CERT="$(cat tls/tester.crt)" \
    LOCKD_KEY="$(cat tls/tester.key)" "$1/example" | grep 'deploying with token [1-9]'
  stop server0
}

check_installed() {
  cmake --install "$build" --prefix "$directory/prefix" >/dev/null
  # A program that was compiled with the header of 0.7.0 finds the library, and every symbol that it can use.
  released=$(find prefix -name liblockd.so.0.2)
  nm -D --defined-only "$released" | awk '{print $3}' >symbols
  missing=$(grep -vxFf symbols "$root/tests/released/ec27239/liblockd.symbols") || [ $? = 1 ]
  [ -z "$missing" ] || { echo "FAILED  the library lacks symbols of 0.7.0: $missing"; exit 1; }
  built installed -DCMAKE_PREFIX_PATH="$directory/prefix"
  run_checks installed
  run_released_program "$directory/$released"
  run_with_certificates installed
}

check_fetched() {
  git init -q -b main repository
  git -C "$root" ls-files -z --cached --others --exclude-standard |
    tar -C "$root" --null --ignore-failed-read -T - -cf - | tar -xf - -C repository
  git -C repository add -A
  GIT_CONFIG_GLOBAL=/dev/null git -C repository -c user.name=test -c user.email=test@example.invalid \
    commit -q -m library
  built fetched -DLOCKD_REPOSITORY="file://$directory/repository"
  cmake --build fetched --target help >targets
  if grep -E '^(lockd|lockctl|raftsim|test_.*|net):' targets; then
    echo "FAILED  a project that wants the library alone gets more"
    exit 1
  fi
  run_checks fetched

  # The project has no build type. What it installs of the library is a package that another project can use.
  cmake --install fetched --prefix "$directory/fetched-prefix" >/dev/null
  built downstream -DCMAKE_PREFIX_PATH="$directory/fetched-prefix"
  grep -q "^lockd_DIR:PATH=$directory/fetched-prefix/" downstream/CMakeCache.txt || die 1 "another package was found"
}

"check_$way"
