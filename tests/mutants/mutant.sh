# shellcheck shell=bash disable=SC2034,SC2062
# Reads a list of mutants and builds a program that contains one of them. hunt.sh and explore.sh source this file.
# Nothing here writes to the sources or to build/release.
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
build=$root/build/release

die() { # STATUS MESSAGE
  printf '%s: %s\n' "${0##*/}" "$2" >&2
  exit "$1"
}

# The names in the order of the list, and each field of a mutant by its name.
mutants=()
declare -A file line becomes kind first test bounds

read_list() { # FILE
  local key value name=''
  while read -r key value || [ -n "$key" ]; do
    case $key in
      '' | '#'* | breaks | seen) ;;
      '['?*']')
        name=${key:1:-1}
        [ -z "${file[$name]+set}" ] || die 65 "$1: two mutants are called $name"
        mutants+=("$name")
        file[$name]='' line[$name]='' becomes[$name]='' kind[$name]='' first[$name]='' test[$name]=''
        bounds[$name]='' ;;
      file | line | becomes | kind | first | test | bounds)
        [ -n "$name" ] || die 65 "$1: '$key' comes before the first [name]"
        printf -v "${key}[$name]" %s "$value" ;;
      *) die 65 "$1: $name: unknown field '$key'" ;;
    esac
  done <"$1"
  [ ${#mutants[@]} != 0 ] || die 65 "$1 lists no mutant"
}

# The name of a test with a parameter is PREFIX/SUITE.NAME/PARAMETER.
has_test() { # NAME
  local suite=${1%%.*} name=${1#*.}
  grep -rqF --include='*.cpp' -e "(${suite#*/}, ${name%%/*})" -e "(${suite#*/}, ${name%%/*}, (" "$root/tests"
}

check_list() { # KIND…: the kinds that the list may use
  local name text scenario
  for name in "${mutants[@]}"; do
    [ -f "$root/${file[$name]}" ] || die 65 "$name: there is no file '${file[$name]}'"
    text=$(<"$root/${file[$name]}")
    [[ -n ${line[$name]} && $text == *"${line[$name]}"* ]] || die 65 "$name: its line is not in ${file[$name]}"
    [[ $text != *"${line[$name]}"*"${line[$name]}"* ]] || die 65 "$name: its line is in ${file[$name]} more than once"
    [[ -z ${kind[$name]} || " $* " == *" ${kind[$name]} "* ]] || die 65 "$name: kind '${kind[$name]}' is none of: $*"
    [ -z "${test[$name]}" ] || has_test "${test[$name]#* }" || die 65 "$name: there is no test '${test[$name]}'"
    for scenario in ${first[$name]}; do
      [ -f "$root/scenarios/$scenario.json" ] || die 65 "$name: there is no scenario '$scenario'"
    done
  done
}

check_names() { # NAME…
  local name
  for name; do [[ -n $name && -n ${file[$name]:-} ]] || die 64 "no mutant is called '$name'"; done
}

need_program() { # PROGRAM, as a path below build/release
  [ -x "$build/$1" ] || die 70 "build/release/$1 is missing: cmake --build --preset release --target ${1##*/}"
}

# Prints FILE and every source that includes it, directly or not. The build's own dependency files cannot tell: they
# omit what a precompiled header contains.
includers_of() { # FILE
  local found=$1 before='' path
  while [ "$found" != "$before" ]; do
    before=$found
    found=$(cd "$root" && {
      echo "$before"
      for path in $before; do printf '#include "%s"\n' "$path" "${path##*/}"; done |
        grep -rlF -f - --include='*.[ch]pp' --exclude-dir=build -- *
    } | sort -u)
  done
  echo "$found"
}

# Prints one of the build's commands, a word a line, without the options that name an output, a source or a precompiled
# header. A precompiled header may hold the original text.
options_of() { # COMMAND
  local -a words kept=()
  local i
  eval "words=($1)"
  for ((i = 0; i < ${#words[@]}; ++i)); do
    case ${words[i]} in
      -o | -c | -MT | -MF) ((++i)) ;;
      -MD | -Werror | -Winvalid-pch | -Wl,--dependency-file=*) ;;
      *cmake_pch*) while [[ ${kept[-1]} =~ ^(-Xclang|-include|-include-pch)$ ]]; do unset 'kept[-1]'; done ;;
      *) kept+=("${words[i]}") ;;
    esac
  done
  printf '%s\n' "${kept[@]}"
}

# Builds FOLDER/program: PROGRAM with the mutant. Every unit that contains the mutated file is compiled again as a
# whole, so that no inlined or instantiated copy of the original text is left. The old objects are removed from copies
# of their libraries, because the linker would take one for any inline function that it happens to define.
build_mutant() ( # NAME PROGRAM FOLDER
  local name=$1 program=$2 folder=$3 path=${file[$1]} top text commands command source object word library
  local -a words objects=() link=()
  local -A replaced
  mkdir -p "$folder/overlay/${path%/*}"
  text=$(<"$root/$path")
  printf '%s\n' "${text/"${line[$name]}"/"${becomes[$name]}"}" >"$folder/overlay/$path"
  cd "$build" || return
  commands=$(ninja -t commands "$program") || return
  # CMake may know the root by another path, through a symbolic link.
  top=$(sed -n 's/^CMAKE_HOME_DIRECTORY:INTERNAL=//p' CMakeCache.txt)
  includers_of "$path" | while read -r source; do echo "$top/$source"; done >"$folder/includers"

  while read -r command; do
    eval "words=($command)"
    object=${words[-3]} source=${words[-1]}
    # The source is one of the includers, or a unity file that includes one by its absolute path.
    grep -qxF "$source" "$folder/includers" || grep -qFf "$folder/includers" "$source" || continue
    replaced[$object]=yes
    library=${object#*CMakeFiles/} library=${object%%CMakeFiles/*}lib${library%%.dir/*}.a
    if [ -f "$library" ]; then
      [ -f "$folder/$library" ] || install -D "$library" "$folder/$library"
      ar d "$folder/$library" "${object##*/}" || return
    fi
    object=$folder/${#objects[@]}.o
    objects+=("$object")
    text=$(<"$source")
    if [ "$source" = "$top/$path" ]; then
      source=$folder/overlay/$path
    elif [[ $text == *"\"$top/$path\""* ]]; then
      source=$object.cpp
      printf '%s\n' "${text/"\"$top/$path\""/"\"$path\""}" >"$source"
    fi
    mapfile -t words < <(options_of "$command")
    CCACHE_DISABLE=1 "${words[@]}" -iquote "$folder/overlay" -Og -g0 -w -MMD -MF "$object.d" -o "$object" -c "$source" ||
      return
    if grep -qF "${top// /\\ }/$path" "$object.d"; then echo "$source includes the original $path"; return 1; fi
  done < <(grep -E ' -o .*\.o -c ' <<<"$commands")
  [ ${#objects[@]} != 0 ] || { echo "$program does not contain $path"; return 1; }

  # CMake writes the last command as ": && COMPILER ARGUMENTS && :".
  command=${commands##*$'\n'} command=${command#: && }
  while read -r word; do
    [[ $word != *.a || ! -f $folder/$word ]] || word=$folder/$word
    [ -n "${replaced[$word]:-}" ] || link+=("$word")
  done < <(options_of "${command%% && *}")
  "${link[0]}" "${objects[@]}" "${link[@]:1}" -Wl,--strip-debug -o "$folder/program"
)

remove_work() {
  local job
  for job in $(jobs -pr); do kill -- "-$job" 2>/dev/null || :; done
  wait
  rm -rf "$work"
}

# Sets $work to a folder of this run alone. At exit, the folder and the background jobs are removed.
make_work_folder() {
  mkdir -p "$root/build/mutants"
  work=$(mktemp -d "$root/build/mutants/run-XXXXXX")
  trap remove_work EXIT
}
