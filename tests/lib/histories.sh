# Functions that analyse the histories of `lockctl bench --workload mixed`. Shell tests source this file.

# Prints the time in nanoseconds on the clock that histories use.
uptime_ns() { local s; read -r s _ </proc/uptime; printf '%s0000000\n' "${s/./}"; }

# Prints the grants of a history as START END TOKEN.
grants() {
  awk 'match($0, /"granted": true, "token": [0-9]+/) {
    token = substr($0, RSTART + 26, RLENGTH - 26)
    match($0, /"start": [0-9]+/); start = substr($0, RSTART + 9, RLENGTH - 9)
    match($0, /"end": [0-9]+/); print start, substr($0, RSTART + 7, RLENGTH - 7), token
  }' "$1"
}

# HISTORY FROM SECONDS: prints the longest gap between grants, in milliseconds, that overlaps this period.
longest_gap() {
  grants "$1" | sort -n -k 2,2 | awk -v from="$2" -v seconds="$3" '
    NR > 1 && $2 >= from && last <= from + seconds * 1e9 && $2 - last > gap { gap = $2 - last }
    { last = $2 }
    END { printf "%.0f\n", gap / 1e6 }'
}

# Checks the tokens of all locks in all trials: none is granted twice, and each is above every token that was returned
# before its own request was sent.
token_faults() {
  cat "$@" | awk '{ printf "%s 1 %s %s\n%s 0 %s %s\n", $2, $3, NR, $1, $3, NR }' | sort -n -k 1,1 -k 2,2 | awk '
    $2 == 1 { if (seen[$3]++) print "token " $3 " was granted twice"; if ($3 > told) told = $3 }
    $2 == 0 && $3 <= told { print "token " $3 " was requested after " told " had been granted" }'
}

# Prints NAME REVISION VALUE of each name's last acknowledged write, and ? if a later write may have happened.
last_writes() {
  awk '/"op": "status_set"/ {
    match($0, /"key": "[^"]*"/); key = substr($0, RSTART + 8, RLENGTH - 9)
    match($0, /"value": "[^"]*"/); value = substr($0, RSTART + 10, RLENGTH - 11)
    if ($0 ~ /"end": null/) { doubt[key] = 1; next }
    if (match($0, /"set": true, "revision": [0-9]+/)) {
      revision = substr($0, RSTART + 25, RLENGTH - 25) + 0
      if (revision > last[key]) { last[key] = revision; written[key] = value }
    }
  }
  END { for (key in last) print key, last[key], written[key], (key in doubt ? "?" : "") }' "$1"
}

median() { sort -n | awk '{ v[NR] = $1 } END { print (NR % 2) ? v[(NR + 1) / 2] : (v[NR / 2] + v[NR / 2 + 1]) / 2 }'; }

# Compares the output of last_writes with the cluster of LOCKD_ENDPOINTS or `lockctl dev`. Prints a line for each record
# that matches neither its last acknowledged write nor a later write with an unknown outcome.
lost_writes() {
  local name revision value doubt found now
  while read -r name revision value doubt; do
    found=$(lockctl --output json status "$name" 2>&1) || :
    now=$(sed -n 's/.*"revision": *\([0-9]*\).*/\1/p;s/.*"index": *\([0-9]*\).*/\1/p' <<<"$found" | head -n 1)
    if [ -z "$now" ] || [ "$now" -lt "$revision" ] || { [ -z "$doubt" ] && [[ $found != *"\"$value\""* ]]; }; then
      printf '%s: %s at index %s was acknowledged, but it is %s\n' "$name" "$value" "$revision" "$found"
    fi
  done <"$1"
}
