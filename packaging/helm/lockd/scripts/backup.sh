# Writes a backup to /backups and verifies it. Then deletes all but the newest $KEEP backups of this cluster.
set -eu
directory=/backups/$NAME
mkdir -p "$directory"
cd "$directory"
lockctl backup --replace --timeout 1m unverified
lockd check unverified
mv unverified "$(date -u +%Y%m%dT%H%M%SZ).backup"
printf '%s\n' [0-9]*T[0-9]*Z.backup | sort -r | tail -n "+$((KEEP + 1))" | xargs -r rm
