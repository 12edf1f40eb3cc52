#!/bin/sh
# make_man.sh PROGRAM [EMULATOR]: prints a manual page generated from the --help of PROGRAM and of all its subcommands.
set -eu
program=$1 emulator=${2:-}
name=$(basename "$program")
version=$($emulator "$program" --version | cut -d' ' -f2)

# The date of the pages. A release sets both values here; a new version fails until it has its date.
case $version in
  0.8.0) date=2027-01-09 ;;
  *) echo "$0: no release date for version '$version'; set it in this script" >&2; exit 1 ;;
esac

# roff TOP: converts one help page on standard input. Its headings become sections if TOP is 1.
# The layout is that of cli/common/help_page.cpp: a summary, the usage, then lists, paragraphs and indented blocks.
roff() {
  sed -e 's/\\/\\e/g' -e 's/-/\\-/g' -e "s/'/\\\\(aq/g" -e 's/`/\\(ga/g' -e 's/~/\\(ti/g' -e 's/^\./\\\&./' |
    awk -v top="$1" -v name="$name" '
    function enter(next_mode) {
      if (mode == next_mode) return
      if (mode == "block") print ".fi\n.RE"
      if (next_mode == "block") print ".PP\n.RS 4\n.nf"
      if (next_mode == "text") print ".PP"
      mode = next_mode
    }
    function text(line) { sub(/^ +/, "", line); print "\\&" line }
    part == "" && NF { summary = summary (summary == "" ? "" : " ") $0; next }
    part == "" {
      sub("^" name ": *", "", summary); sub(/\.$/, "", summary)
      if (top) print ".SH NAME\n" name " \\- " summary "\n.SH SYNOPSIS"; else print "\\&" summary "."
      part = "usage"; next
    }
    part == "usage" && NF { if (sub(/^Usage:/, "")) print ".PP"; sub(/^ +/, ""); print "\\fB" $0 "\\fR"; next }
    !NF { part = "body"; enter(""); in_list = 0; next }
    /^[A-Z][^.:]*:$/ && mode == "" && length($0) <= 40 {
      heading = substr($0, 1, length($0) - 1)
      in_list = heading ~ /([Oo]ptions|[Cc]ommands|^Arguments)$/
      after_list = in_list
      if (top) print ".SH \"" toupper(heading) "\""; else print ".PP\n\\fI" heading ":\\fR"
      next
    }
    in_list && /^(  [^ ]|      \\-\\-)/ {
      line = $0; sub(/^ +/, "", line)
      gap = index(line, "  ")
      print ".TP\n\\fB" (gap ? substr(line, 1, gap - 1) : line) "\\fR"
      if (gap) text(substr(line, gap))
      mode = "list"; next
    }
    mode == "list" && /^ / { text($0); next }
    /^ / { enter("block"); print "\\&" substr($0, /^  / ? 3 : 2); next }
    !top && /^Global options, / { next }
    { if (top && after_list) print ".SH DESCRIPTION"; after_list = 0; enter("text"); text($0) }
    END { enter("") }' |
    awk '!($0 == ".PP" && previous ~ /^\.SH/) { print } { previous = $0 }' # a section starts a paragraph itself
}

# Prints the subcommands in the help on standard input: the first words below a heading that ends in "ommands:".
subcommands() { awk '/^[A-Z][A-Za-z ]*ommands:$/ {on = 1; next} !/^ / {on = 0} on && /^  [a-z]/ {print $1}'; }

# describe WORD...: prints a subcommand and those below it.
describe() {
  printf '.SS "%s %s"\n' "$name" "$*"
  page=$($emulator "$program" "$@" --help)
  printf '%s\n' "$page" | roff 0
  # A subcommand without a page of its own prints that of the program.
  [ "$page" != "$help" ] || return 0
  for below in $(printf '%s\n' "$page" | subcommands); do describe "$@" "$below"; done
}

help=$($emulator "$program" --help)
printf '.TH %s 1 "%s" "%s %s" "User Commands"\n' "$(printf %s "$name" | tr a-z A-Z)" "$date" "$name" "$version"
printf '.nh\n.ad l\n'
printf '%s\n' "$help" | roff 1

listed=$(printf '%s\n' "$help" | subcommands)
if [ -n "$listed" ]; then
  printf '.SH SUBCOMMANDS\n'
  for one in $listed; do describe "$one"; done
fi

printf '.SH "SEE ALSO"\n'
case $name in
  lockctl) printf '.BR lockd (1),\n.BR raftsim (1),\n.BR flock (1),\n.BR timeout (1)\n' ;;
  lockd) printf '.BR lockctl (1),\n.BR raftsim (1)\n' ;;
  *) printf '.BR lockd (1),\n.BR lockctl (1)\n' ;;
esac
