#!/usr/bin/env bash
# Runs the console blocks of a release's README.md and docs/ with the programs of that release and with today's.
# Each command must have the same exit codes. Each JSON field must keep its path and type, and each boolean or
# enumerated field its value. New fields are allowed.
#
#   tests/released/doc_commands.sh COMMIT OLD_PROGRAMS NEW_PROGRAMS [PAGE...]
#
# Needs git history and jq. Exit status: 0 no difference, 1 differences were printed, 64 usage, 69 a program is missing.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
[ $# -ge 3 ] || { echo "usage: $0 COMMIT OLD_PROGRAMS NEW_PROGRAMS [PAGE...]" >&2; exit 64; }
commit=$1 old=$(readlink -f "$2") new=$(readlink -f "$3")
shift 3
require tools git jq "$old"/lock{d,ctl} "$new"/lock{d,ctl}
cd "$root"
PATH=$PATH:$new
set_up
git archive "$commit" README.md scenarios $(git ls-tree --name-only "$commit" docs) | tar -x -C "$directory"
[ $# != 0 ] || set -- $(cd "$directory" && grep -rlx '```console' README.md docs 2>/dev/null | sort)
[ $# != 0 ] || die 1 "no page of $commit has a console block"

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
    open && /^> / { print substr($0, 3) }' "$directory/$1"
}

# facts_of PAGE OUTPUT PROGRAMS: prints one sorted line for each exit status and each JSON field, after the line number.
facts_of() {
  local run record
  run=$(mktemp -d "$directory/run.XXXXXX")
  mkdir "$run/records" "$run/page"
  ln -s "$directory/scenarios" "$run/page/scenarios"
  script_of "$1" "$2" >"$run/script"
  # The records have the status of each command, so only a timeout of the whole page matters here.
  (cd "$run/page" && RECORDS=$run/records PATH=$3:$PATH XDG_CONFIG_HOME=$run XDG_CACHE_HOME=$run \
    timeout 300 bash ../script </dev/null 2>../errors) || [ $? != 124 ] || die 1 "$1 has timed out with $3"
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
    facts_of "$page" $output "$old" >"$directory/old"
    facts_of "$page" $output "$new" >"$directory/new"
    commands=$(grep -c ' exits with ' "$directory/old")
    echo "$page, --output $output: $commands commands, $(($(wc -l <"$directory/old") - commands)) JSON fields"
    while read -r line fact; do
      status=1
      echo "  line $line: $(sed -n "${line}p" "$directory/$page")"
      echo "    before: $fact"
      echo "    now:    $(grep -F "$line ${fact%% *} " "$directory/new" | grep "^$line " | cut -d' ' -f2- |
        xargs -d'\n')"
    done < <(comm -23 "$directory/old" "$directory/new")
  done
done
exit $status
