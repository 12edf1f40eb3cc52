#!/usr/bin/env bash
# Runs clang-format and clang-tidy on every C++ source that exempt.txt does not list. That file lists the sources of the
# first release, so no git history is needed. Also type-checks the web console and the GitHub Action.
#
#   tests/lint/run.sh
#
# clang-tidy skips a unit that has passed if no file that it read, no flag and no setting has changed since. All
# checkouts of a user share these results.
# Exit status: 0 no finding, 1 a finding.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# Huge pages make clang-tidy faster.
export LC_ALL=C GLIBC_TUNABLES=glibc.malloc.hugetlb=1
build=build/lint
tidy=clang-tidy-22
passed=${XDG_CACHE_HOME:-$HOME/.cache}/lockd-lint

relative() { local text; text=$(cat); printf '%s\n' "${text//"$PWD"/.}"; }

# Runs clang-tidy on one unit. A pass leaves the checksums of the files that were read.
check_unit() {
  local record read
  record=$passed/$({
    echo "$settings $1"
    grep -F -- "-c $1\"" "$build/compile_commands.json" || :
    # A unity file names its sources by absolute paths, so it is part of the key and not of the record.
    [[ $1 != */Unity/* ]] || cat "$1"
  } | relative | sha256sum | cut -c1-32)
  echo "$record" >>"$build/records"
  ! sha256sum --check --status "$record" 2>/dev/null || return 0
  echo "$1" >>"$build/checked"
  read=$PWD/$build/${record##*/}.d
  touch "$read.started"
  "$tidy" -p "$build" --quiet --header-filter='.*' --exclude-header-filter="$exempt_pattern" \
    --extra-arg="-Wp,-MD,$read" "$1" || return 1
  sed '1s/^[^:]*://; s/\\$//' "$read" | xargs printf '%s\n' | grep -v /Unity/ | relative | xargs sha256sum >"$record.$$"
  # The checksums are those of the checked text only if no file was edited meanwhile.
  if [ -n "$(cut -c 67- "$record.$$" | xargs sh -c 'find "$@" -newer "$0"' "$read.started")" ]; then
    rm "$record.$$"
    echo "lint: a source of $1 was edited during the check; run it again" >&2
    return 1
  fi
  mv "$record.$$" "$record"
}

# Checks the units that standard input names, one per core at a time.
check_units() { xargs -r -d '\n' -P "$(nproc)" -n 1 bash -o pipefail -ec 'check_unit "$0"' || exit 1; }

mapfile -t exempt <tests/lint/exempt.txt
for source in "${exempt[@]}"; do
  [ -f "$source" ] || { echo "lint: tests/lint/exempt.txt lists $source, which does not exist; correct that line" >&2; exit 1; }
done
mapfile -t sources < <(find cli core net sim tests -name '*.[ch]pp' | grep -vxFf tests/lint/exempt.txt | sort)
clang-format --dry-run -Werror "${sources[@]}" || exit 1
for project in cli/raftsim/page net/http/console packaging/github-action docs/examples; do
  tsc --project "$project" || exit 1
done
mypy --strict --cache-dir "$build/mypy" docs/examples tests/search || exit 1

cmake --preset clang-debug -B "$build" >/dev/null
mkdir -p "$passed"
: >"$build/checked"
: >"$build/records"
printf '%s\n' "${sources[@]/#/$PWD/}" | grep '\.cpp$' >"$build/sources"
# The sources are read in the units in which they are compiled, without the exempt ones.
while IFS= read -r unit; do
  [[ $unit != */Unity/* ]] || { grep -Ff "$build/sources" "$unit" >"$unit.kept" || true; mv "$unit.kept" "$unit"; }
  if [[ $unit = */Unity/* ]]; then [ -s "$unit" ] || continue; else grep -qxF "$unit" "$build/sources" || continue; fi
  echo "$unit"
done < <(sed -n 's/^ *"file": "\(.*\)",\?$/\1/p' "$build/compile_commands.json" | sort -u) >"$build/units"
unread=$({ cat "$build/units"; grep /Unity/ "$build/units" | xargs -d '\n' cut -d '"' -f 2; } | grep -vxFf - "$build/sources" || true)
[ -z "$unread" ] || { printf 'lint: no CMake target compiles these sources; add them to one:\n%s\n' "$unread" >&2; exit 1; }

exempt_pattern="/($(IFS='|'; echo "${exempt[*]}"))\$"
settings=$({ "$tidy" --version; cat .clang-tidy tests/lint/exempt.txt tests/lint/run.sh; } | sha256sum)
export -f check_unit relative
export build passed tidy exempt_pattern settings
check_units <"$build/units"
# A header that only exempt sources include is a unit of its own.
xargs -d '\n' cut -c 67- <"$build/records" | sort -u >"$build/read"
printf './%s\n' "${sources[@]}" | { grep -vxFf "$build/read" || :; } | xargs -r realpath -s | check_units
echo "lint: no finding in ${#sources[@]} sources; $(wc -l <"$build/checked") of $(wc -l <"$build/records") units were new or changed"
