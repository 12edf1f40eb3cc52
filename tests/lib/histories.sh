# Functions that analyse the histories of `lockctl bench --workload mixed`. Shell tests source this file.
#
# A function fails if its input is malformed or has nothing to check. The caller must not discard that status: assign
# the output of one function to a variable, and do not pass $(...) as an argument.
set -o pipefail

# Prints the time in nanoseconds on the clock that histories use.
uptime_ns() { local s; read -r s _ </proc/uptime; printf '%s0000000\n' "${s/./}"; }

# exact_jq FILTER: applies FILTER to each JSON value of the input, and stops at the first error. Times, tokens and
# revisions can exceed 2^53, which jq 1.6 would round, so FILTER sees them as strings. `integer` accepts only those.
exact_jq() {
  sed -E 's/("(start|end|token|revision|index)"\s*:\s*)([0-9]+)/\1"\3"/g' |
    jq -nr 'def integer: if type == "string" and tonumber >= 0 then . else error("\(.) is not an integer") end;
      inputs | '"$1"
}
# operations HISTORY FILTER
operations() { exact_jq 'if .op and .start then . else error("\(.) is not an operation") end | '"$2" <"$1"; }
# nonempty MESSAGE: copies its input, and fails with MESSAGE if there is none.
nonempty() { grep . || { echo "$1" >&2; return 1; }; }

# Prints the grants of a history as START END TOKEN.
grants() {
  operations "$1" 'select(.ret.granted == true) | [.start, .end, .ret.token | integer] | join(" ")' |
    nonempty "$1 has no grant"
}

# Prints how many operations of a history were acknowledged, and how many have an unknown outcome.
count_outcomes() {
  operations "$1" 'if .ret then "acknowledged" elif .end == null and .op != "expire" then "unknown" else empty end' |
    nonempty "$1 has no operation" | awk '{ ++n[$1] } END { print n["acknowledged"] + 0, n["unknown"] + 0 }'
}

# HISTORY FROM SECONDS: prints the longest gap between grants, in milliseconds, that overlaps this period. Fails if no
# grant follows FROM, because that gap has no end.
longest_gap() {
  grants "$1" | sort -n -k 2,2 | awk -v from="$2" -v seconds="$3" '
    NR > 1 && $2 >= from && last <= from + seconds * 1e9 && $2 - last > gap { gap = $2 - last }
    { last = $2 }
    END { if (NR && last >= from) printf "%.0f\n", gap / 1e6 }' | nonempty "$1 has no grant after $2"
}

# Checks the tokens of all locks in all trials: none is granted twice, and each is above every token that was returned
# before its own request was sent. The arguments are files with the output of `grants`. Prints a line for each fault.
token_faults() {
  local file
  for file in "${@:-}"; do [ -s "$file" ] || { echo "'$file' has no grant" >&2; return 1; }; done
  # Tokens are compared as strings, because awk has only doubles too.
  awk '{ print $2, 1, $3; print $1, 0, $3 }' "$@" | sort -n -k 1,1 -k 2,2 | awk '
    function above(a, b) { return length(a) == length(b) ? a "" > b "" : length(a) > length(b) }
    $2 == 1 { if (seen[$3 ""]++) print "token " $3 " was granted twice"; if (above($3, told)) told = $3 "" }
    $2 == 0 && !above($3, told) { print "token " $3 " was requested after " told " had been granted" }'
}

# Prints NAME REVISION VALUE of each name's last acknowledged write, and then the values of its writes with an unknown
# outcome. The names and values of the workload have no spaces.
last_writes() {
  operations "$1" 'select(.op == "status_set" and (.end == null or .ret.set == true))
    | "\(.key) \(if .end == null then "unknown" else .ret.revision | integer end) \(.args.value)"' |
    sort -s -n -k 2,2 | awk '
      $2 == "unknown" { unknown[$1] = unknown[$1] " " $3; next }
      { last[$1] = $0 }
      END { for (name in last) print last[name] unknown[name] }' | nonempty "$1 has no acknowledged write"
}

# Compares the output of last_writes with the cluster of LOCKD_ENDPOINTS or `lockctl dev`. Prints a line for each record
# that cannot be read, or matches neither its last acknowledged write nor a write with an unknown outcome.
lost_writes() {
  local name revision value unknown found record
  [ -s "$1" ] || { echo "$1 has no write" >&2; return 1; }
  while read -r name revision value unknown; do
    # The exit code also reflects the state of the record, so only the output counts.
    found=$(lockctl --output json status "$name" </dev/null) || :
    record=$(exact_jq '.record | "\(.index | integer) \(.value)"' <<<"$found" 2>/dev/null) && [ -n "$record" ] &&
      [ "${record%% *}" -ge "$revision" ] && [[ " $value $unknown " == *" ${record#* } "* && $record != *' ' ]] ||
      printf '%s: %s at index %s was acknowledged, but it is %s\n' "$name" "$value" "$revision" "${found:-unreadable}"
  done <"$1"
}
