#!/bin/sh
# upload.sh FILE TARGET: uploads FILE to TARGET. This is what a user of `lockctl once` would write: it never checks for
# other uploaders. The demo slows the copy down to leave time for faults.
log-event "uploading, attempt $LOCKD_ATTEMPT, fencing token $LOCKD_TOKEN"
part=$2.part.$LOCKD_TOKEN
: >"$part"
size=$(stat -c %s "$1")
for chunk in 0 1 2 3 4 5 6 7; do
  dd if="$1" of="$part" bs=$((size / 8)) skip=$chunk seek=$chunk count=1 conv=notrunc status=none
  sleep "${SLOW:-0}"
done
# A client whose lease has expired must not overwrite the file of a later holder.
lockctl fence target/token -- mv "$part" "$2" || exit
echo "uploaded by client $CLIENT"
