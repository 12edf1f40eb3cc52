# Writes a backup to /backups/$NAME/CLUSTER_ID and verifies it. Then deletes all but the newest $KEEP backups there.
# A cluster that is founded after the loss of all volumes has a new id, so it deletes none of the lost one's.
set -eu
mkdir -p "/backups/$NAME"
cd "/backups/$NAME"
# Another cluster may be writing to the same directory.
unverified=$(mktemp -d "$PWD/unverified.XXXXXX")
trap 'rm -r "$unverified"' EXIT
lockctl backup --timeout 1m "$unverified/new"
report=$(lockd check "$unverified/new")
echo "$report"
cluster=$(echo "$report" | sed -n 's/^cluster  *\([0-9a-f]*\).*/\1/p')
mkdir -p "${cluster:?lockd check has not named the cluster}"
cd "$cluster"
mv "$unverified/new" "$(date -u +%Y%m%dT%H%M%SZ).backup"
printf '%s\n' [0-9]*T[0-9]*Z.backup | sort -r | tail -n "+$((KEEP + 1))" | xargs -r rm
