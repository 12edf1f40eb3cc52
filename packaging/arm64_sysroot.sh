#!/usr/bin/env bash
# Extracts Debian's arm64 libraries into build/arm64/sysroot for the `arm64` preset. apt works in a temporary directory,
# so this needs no root and leaves the machine's architectures and package lists alone. Delete the sysroot to get newer
# versions.
set -euo pipefail
sysroot=$(readlink -f "$(dirname "$0")/..")/build/arm64/sysroot

# The C and C++ libraries come with the compiler. The last two are not linked, but their CMake packages require them.
packages='libabsl-dev libboost1.81-dev libboost-url1.81-dev libc-ares-dev libcli11-dev libfmt-dev libjemalloc-dev
  liblua5.1-0-dev libsqlite3-dev libssl-dev libtomlplusplus-dev lua-bitop-dev nlohmann-json3-dev rapidjson-dev
  zlib1g-dev libfmt9 libtomlplusplus3'
[ "$(cat "$sysroot/packages" 2>/dev/null)" != "$packages" ] || exit 0

state=$(mktemp -d)
trap 'rm -rf "$state"' EXIT
cd "$state"
mkdir -p lists/partial
touch status
apt=(apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures::=arm64 -o "APT::Sandbox::User=$(id -un)"
  -o "Dir::State=$state" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state")
"${apt[@]}" update && "${apt[@]}" download $packages ||
  { echo "arm64_sysroot: cannot download the libraries; apt's sources must include arm64" >&2; exit 69; }

rm -rf "$sysroot"
mkdir -p "$sysroot"
for package in *.deb; do dpkg-deb -x "$package" "$sysroot"; done
echo "$packages" >"$sysroot/packages"
