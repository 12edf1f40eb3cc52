#!/usr/bin/env bash
# Tests that tests/lib/histories.sh finds each fault in every spelling of the JSON. It needs jq and no server.
#
# Exit status: 0 passed, 1 failed.
set -uo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/histories.sh"
directory=$(mktemp -d -t histories-test.XXXXXX) || exit 1
trap 'rm -rf "$directory"' EXIT
cd "$directory" || exit 1

# object FIELD...: prints an object in the current `style`. Each FIELD is KEY=JSON.
object() {
  local field text='' space=' '
  [ "$style" != compact ] || space=''
  for field; do
    field="\"${field%%=*}\":$space${field#*=}"
    if [ "$style" = reordered ]; then text=$field${text:+,$space}$text; else text+=${text:+,$space}$field; fi
  done
  echo "{$text}"
}
# grant START END TOKEN
grant() { object key='"a"' op='"acquire"' start="$1" end="$2" ret="$(object granted=true token="$3")"; }
# write VALUE [REVISION]: the outcome is unknown without a revision.
write() {
  local outcome=(end=null)
  [ $# = 1 ] || outcome=(end=2 ret="$(object set=true revision="$2")")
  object key='"a"' op='"status_set"' args="$(object value="\"$1\"" token=1)" start=1 "${outcome[@]}"
}
# store VALUE INDEX: sets the record that the stub of lockctl reports.
store() { object name='"a"' record="$(object index="$2" value="\"$1\"" writer='"new"')" >record; }
lockctl() { cat record; }

tokens() { grants history >granted && token_faults granted; }
writes() { last_writes history >written && lost_writes written; }

failures=0
# expect WHAT PATTERN COMMAND...: the command's output must match PATTERN. A failure has the output `error`.
expect() {
  local output
  output=$("${@:3}" 2>errors) || output=error
  [[ $output != $2 ]] || return 0
  echo "FAILED  $style: $1: expected '$2', got '$output' $(<errors)"
  failures=$((failures + 1))
}

# Both numbers round to the same double.
big=72057594037927936 bigger=72057594037927937
for style in spaced compact reordered; do
  { grant 1000000 2000000 9; grant 3000000 7000000 10; write new 10; write old 9; } >history
  store new 10
  expect 'correct tokens' '' tokens
  expect 'a stored write' '' writes
  expect 'the grants' $'1000000 2000000 9\n3000000 7000000 10' grants history
  expect 'the gap' 5 longest_gap history 0 1
  expect 'no grant after the fault' error longest_gap history 8000000 1
  store old 9
  expect 'a lost write' 'a: new at index 10 *' writes
  store old 11
  expect 'a wrong value' 'a: new at index 10 *' writes
  write maybe >>history
  expect 'the outcomes' '4 1' count_outcomes history
  expect 'a lost write beside an unknown outcome' 'a: new at index 10 *' writes
  store maybe 11
  expect 'an applied write of unknown outcome' '' writes
  object name='"a"' record=null >record
  expect 'a lost record' 'a: new at index 10 *' writes
  rm record
  expect 'no reply' 'a: new at index 10 *' writes

  { grant 1 3 7; grant 2 4 7; } >history
  expect 'a doubled token' 'token 7 was granted twice' tokens
  expect 'no write' error writes
  { grant 1 2 10; grant 3 4 9; } >history
  expect 'a token out of order' 'token 9 was requested after 10 *' tokens
  { grant 1 2 $big; grant 3 4 $bigger; } >history
  expect 'large tokens in order' '' tokens
  { grant 1 $big $bigger; grant $bigger $bigger $big; } >history
  expect 'large tokens and times out of order' "token $big was requested after $bigger *" tokens
  { write new $bigger; write old $big; } >history
  store new $big
  expect 'a large revision' "a: new at index $bigger *" writes
  expect 'no grant' error tokens

  store new 1
  for bad in '{"op": "acqu' 'text' '[]' '{}'; do
    { grant 1 2 1; write new 1; echo "$bad"; } >last
    { echo "$bad"; grant 1 2 1; write new 1; } >first
    for place in first last; do
      cp $place history
      for check in tokens writes; do expect "$check with the $place line $bad" error $check; done
    done
  done
  { grant 1 2 1; grant 3 4 null; } >history
  expect 'a grant without a token' error tokens
done

: >history
for check in grants last_writes count_outcomes token_faults lost_writes; do
  expect "$check of an empty file" error $check history
  expect "$check of a missing file" error $check missing
done
[ $failures = 0 ]
