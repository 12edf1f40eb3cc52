# Empties the data directory of a server that was removed from the cluster, so that it joins as a new member.
# This runs for a new pod but not for a restarted container, so a removed server stays out until then.
set -eu
if [ -e "$LOCKD_DATA/removed" ]; then
  echo "deleting $LOCKD_DATA, whose server was removed from the cluster"
  mv "$LOCKD_DATA" "$LOCKD_DATA.removed"
fi
rm -rf "$LOCKD_DATA.removed"
