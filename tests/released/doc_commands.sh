#!/usr/bin/env bash
# Runs the console blocks of a release's README.md and docs/ with the programs of that release and with today's.
# Each command must have the same exit codes. Each JSON field must keep its path and type, and each boolean or
# enumerated field its value. New fields are allowed.
#
#   tests/released/doc_commands.sh COMMIT OLD_PROGRAMS NEW_PROGRAMS [PAGE...]
#
# Needs git history and jq. Exit status: 0 no difference, 1 differences were printed, 64 usage.
set -euo pipefail
[ $# -ge 3 ] || { echo "usage: $0 COMMIT OLD_PROGRAMS NEW_PROGRAMS [PAGE...]" >&2; exit 64; }
commit=$1 old=$(readlink -f "$2") new=$(readlink -f "$3")
shift 3
cd "$(dirname "$0")/../.."
work=$(mktemp -d -t lockd-doc-commands.XXXXXX)
trap 'rm -rf "$work"' EXIT
git archive "$commit" README.md scenarios $(git ls-tree --name-only "$commit" docs) | tar -x -C "$work"
[ $# != 0 ] || set -- $(cd "$work" && grep -rlx '```console' README.md docs 2>/dev/null | sort)

# script_of PAGE OUTPUT: prints a script that writes the output of command N to N.out and its failures to N.failed.
# A command whose output the page captures keeps its text format.
script_of() {
  cat <<'SCRIPT'
trap 'lockctl dev down >/dev/null 2>&1' EXIT
set -o pipefail -o errtrace
trap 'echo $? >>"$record.failed"' ERR
SCRIPT
  awk -v output="$2" '
    function finish() { if (open) print "} >\"$record.out\"\necho $? >>\"$record.failed\""; open = 0 }
    /^```/ { finish(); inside = $0 == "```console" }
    inside && /^\$ / {
      finish()
      open = 1
      print "record=$RECORDS/" NR "; export LOCKD_OUTPUT=" (/\$\(/ ? "text" : output) "\n{ " substr($0, 3)
    }
    open && /^> / { print substr($0, 3) }' "$work/$1"
}

# facts_of PAGE OUTPUT PROGRAMS: prints one sorted line for each exit status and each JSON field, after the line number.
facts_of() {
  local run record
  run=$(mktemp -d "$work/run.XXXXXX")
  mkdir "$run/records" "$run/page"
  ln -s "$work/scenarios" "$run/page/scenarios"
  script_of "$1" "$2" >"$run/script"
  (cd "$run/page" && unset "${!LOCKD_@}" && RECORDS=$run/records PATH=$3:$PATH LOCKCTL_CONFIG=none \
    XDG_CONFIG_HOME=$run XDG_CACHE_HOME=$run timeout 300 bash ../script </dev/null 2>../errors) || :
  for record in "$run"/records/*.out; do
    {
      echo "exits with $(xargs <"${record%.out}.failed")"
      jq -rR 'fromjson? | objects | paths as $path | getpath($path) as $value | ($path | map(strings)) as $keys
        | select($value != null)
        | ($value | type == "boolean" or ($keys[-1] | IN("code", "error", "mode", "state", "what"))) as $is_fixed
        | "." + ($keys | join(".")) + " " + ($value | if $is_fixed then tojson else type end)' "$record"
    } | sed "s|^|$(basename "$record" .out) |"
  done | sort -u
}

status=0
for page; do
  for output in text json; do
    facts_of "$page" $output "$old" >"$work/old"
    facts_of "$page" $output "$new" >"$work/new"
    commands=$(grep -c ' exits with ' "$work/old")
    echo "$page, --output $output: $commands commands, $(($(wc -l <"$work/old") - commands)) JSON fields"
    while read -r line fact; do
      status=1
      echo "  line $line: $(sed -n "${line}p" "$work/$page")"
      echo "    before: $fact"
      echo "    now:    $(grep -F "$line ${fact%% *} " "$work/new" | grep "^$line " | cut -d' ' -f2- | xargs -d'\n')"
    done < <(comm -23 "$work/old" "$work/new")
  done
done
exit $status
