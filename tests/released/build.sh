#!/usr/bin/env bash
# Puts lockd, lockctl and raftsim of a release into build/released/VERSION/bin, where the upgrade tests look for them.
# They are unpacked from ../shared/released/COMMIT.tar.xz if that exists, and otherwise built from git history.
#
#   tests/released/build.sh VERSION      does nothing if the programs are there already
#   tests/released/build.sh --unpack     every release that has an archive; builds none
#   tests/released/build.sh --last       prints the commit of the last release, and fetches it if necessary
#
# Exit status: 0 done, 1 unpacking, fetching or building failed, 64 wrong arguments.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."

versions=(0.1.0 0.2.0 0.3.0 0.4.0 0.5.0 0.6.0 0.7.0)
declare -A commits=(
  [0.1.0]=83c91c08dc668fde391d824d70da02be90de4e81
  [0.2.0]=c2c429b2dcfdde236b8d26ee90e564f1f52f3325
  [0.3.0]=c1d0e16128a1638ae0b3f5ef6ea51a830a74711a
  [0.4.0]=6609a03ce2fdef10e9b8c3fc7ba994adba6053c4
  [0.5.0]=a92921a132e94185dbd7591e54e470274664d4e6
  [0.6.0]=16838aa2315513578c160aa388f5095064f95fd9
  [0.7.0]=ec272390d1a1c06cfc2a7d2b9f00586e6b38438d
)
programs=(lockd lockctl raftsim)

say() { echo "released: $*" >&2; }
die() { say "$*"; exit 1; }

archive_of() { echo "../shared/released/${commits[$1]:0:7}.tar.xz"; }

has_programs() {
  local program
  for program in "${programs[@]}"; do [ -x "$1/$program" ] || return 1; done
}

# unpack VERSION WORK: leaves the programs in WORK/bin.
unpack() {
  tar -xJf "$(archive_of "$1")" -C "$2" --no-same-owner --strip-components=1 "${commits[$1]:0:7}/bin" ||
    die "cannot unpack $(archive_of "$1"): replace it, or remove it to build $1 from git history"
}

fetch_commit() {
  local commit=${commits[$1]} fetch=(git fetch --quiet)
  [ -e .git ] || die "building $1 needs git history, and this tree is not a clone: run this in one"
  ! git cat-file -e "$commit^{commit}" 2>/dev/null || return 0
  # A depth would make a complete clone shallow.
  [ "$(git rev-parse --is-shallow-repository)" = false ] || fetch+=(--depth=1)
  say "fetching commit $commit of $1"
  "${fetch[@]}" origin "$commit" ||
    die "cannot fetch $1 from origin: run 'git fetch REMOTE $commit' with a remote that has the whole history"
}

# compile VERSION WORK: leaves the programs in WORK/bin. An interrupted build resumes where it stopped.
compile() {
  local work=$2 settings=$PWD/tests/released/${commits[$1]:0:7}/build.cmake options=()
  [ ! -e "$settings" ] || options=("-DCMAKE_PROJECT_INCLUDE=$settings")
  fetch_commit "$1"
  mkdir -p "$work/source" "$work/bin"
  git archive "${commits[$1]}" | tar -x -C "$work/source"
  say "building $1 from git history, which takes some minutes; progress is in $work/log"
  # The tests need no speed, so nothing is optimised. The objects are used once, and stay out of ccache.
  {
    cmake -G Ninja -S "$work/source" -B "$work/objects" -DLOCKD_TESTS=OFF -DCCACHE=OFF -DCMAKE_BUILD_TYPE=Debug \
      -DCMAKE_CXX_FLAGS_DEBUG='-O0 -g0 -w' "${options[@]}" &&
      cmake --build "$work/objects" --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" --target "${programs[@]}"
  } >"$work/log" 2>&1 || { tail -n 20 "$work/log" >&2; die "building $1 failed; see $work/log"; }
  install -s "${programs[@]/#/$work/objects/}" "$work/bin"
}

# The folder `bin` appears whole or not at all, also if this script runs twice at once.
provide() {
  local folder=build/released/$1
  mkdir -p "$folder"
  exec 9<"$folder"
  flock 9
  ! has_programs "$folder/bin" || return 0
  mkdir -p "$folder/work"
  if [ -e "$(archive_of "$1")" ]; then unpack "$1" "$folder/work"; else compile "$1" "$folder/work"; fi
  has_programs "$folder/work/bin" || die "$(archive_of "$1") lacks one of ${programs[*]}: replace or remove it"
  rm -rf "${folder:?}/bin"
  mv "$folder/work/bin" "$folder/bin"
  rm -r "$folder/work"
  say "the programs of $1 are in $folder/bin"
}

if [[ $# = 1 && $1 = --unpack ]]; then
  for version in "${versions[@]}"; do
    [ ! -e "$(archive_of "$version")" ] || provide "$version"
  done
elif [[ $# = 1 && $1 = --last ]]; then
  fetch_commit "${versions[-1]}"
  echo "${commits[${versions[-1]}]}"
elif [[ $# = 1 && -n $1 && -n ${commits[$1]:-} ]]; then
  provide "$1"
else
  say "expected one released version (${versions[*]}), but got '$*'"
  exit 64
fi
