#!/usr/bin/env bash
# Runs Debian's cron on three simulated machines through both clock changes of a year in Berlin, at 60 times the real
# speed, and checks that each call of `lockctl once --every` is exactly one run. It takes about three minutes.
#
#   tests/clients/cron.sh [LOCKCTL [LOCKCTL [LOCKCTL]]]    the machines' programs, by default lockctl on PATH
#
# Each machine has its own mount and UTS namespaces. The first has a link as /etc/localtime, the second a copy, and the
# third a copy and no tzdata. Their clocks differ by a minute. A fourth machine is in New York, and has the crontab line that
# docs/once.md gives for another zone.
#
# Before that, a crontab that uses flock runs on a machine with the recipe of docs/scripts.md, and on one without it.
#
# Exit status: 0 passed, 1 failed, 69 a program is missing, 77 no right to create the namespaces.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"

require cron lockd lockctl cron faketime flock unshare dpkg-divert
unshare --mount --uts true 2>/dev/null || die 77 "cannot create namespaces; run this as root"
lockctls=("${1:-$(command -v lockctl)}")
lockctls+=("${2:-${lockctls[0]}}" "${3:-${2:-${lockctls[0]}}}")
for i in 0 1 2; do lockctls[i]=$(readlink -f "${lockctls[i]}"); done

zone=Europe/Berlin speed=60 skews=(0 -20 40)
# Every time is a multiple of a quarter of an hour, by which the calls and the runs are counted.
schedules=('30 2 * * *' '0 2,3 * * *' '15,45 2 * * *' '0 3 * * *' '*/15 2 * * *' '*/15 1-2 * * *' '*/15 * * * *' '@hourly')
declare -A from=([spring]='2027-03-28 01:35 +0100' [autumn]='2027-10-31 01:35 +0200')
declare -A minutes=([spring]=77 [autumn]=152)

set_up
cd "$directory"
unset TZ TZDIR
daemons=()
lockctl -q dev up --dir . --servers 3 >/dev/null
endpoints=$(lockctl -q run endpoints -- printenv LOCKD_ENDPOINTS)
preload=$(faketime -f +0 printenv LD_PRELOAD)
: >calls >runs >errors

# Cron gives its jobs a new environment, so this script computes the time that the machine's daemon sees. The lock
# stands for the ten seconds that cron leaves between two calls, which pass too quickly here. Standard output is
# discarded, because the cluster keeps only that of the newest period, and a call at a clock change can be for an older one.
cat >call <<'SCRIPT'
#!/bin/bash
. /etc/machine
job=$season/$1 every=$2
now=${3:-$((start + (${EPOCHREALTIME/./} - $(</run/started)) * speed / 1000000))}
quarter=$(((now + 120) / 900))
exec 9>"/run/job$1"
flock 9
[ $# = 3 ] || echo "$job $quarter $HOSTNAME" >>"$directory/calls"
LD_PRELOAD=$preload FAKETIME=$(printf %+d $((now - EPOCHSECONDS))) FAKETIME_DONT_FAKE_MONOTONIC=1 \
  LOCKCTL_CONFIG=none LOCKD_ENDPOINTS=$endpoints "$program" -q once --every "$every" "$job" -- \
  sh -c "[ $# = 3 ] || echo $job $quarter >>'$directory/runs'" >/dev/null 2>>"$directory/errors" 9>&- ||
  echo "$job: exit code $? on $HOSTNAME" >>"$directory/errors"
SCRIPT
chmod +x call

# prepare_etc DIRECTORY ZONE
prepare_etc() {
  mkdir -p "$1/pam.d" "$1/cron.d"
  echo 'root:x:0:0::/:/bin/sh' >"$1/passwd"
  echo 'root:x:0:' >"$1/group"
  printf '%s required pam_permit.so\n' auth account session | tee "$1/pam.d/other" >"$1/pam.d/cron"
  cp /etc/ld.so.cache "$1"
  cp "/usr/share/zoneinfo/$2" "$1/localtime"
}

# machine SEASON NUMBER: runs the daemon for the season's minutes.
machine() {
  local season=$1 number=$2 etc=$directory/$1$2 program=${lockctls[$2]} start i
  start=$(($(date -d "${from[$season]}" +%s) + skews[number]))
  prepare_etc "$etc" $zone
  [ "$number" != 0 ] || ln -sf "/usr/share/zoneinfo/$zone" "$etc/localtime"
  declare -p season start speed directory preload endpoints program >"$etc/machine"
  for i in "${!schedules[@]}"; do echo "${schedules[i]} root $directory/call $i '${schedules[i]}'"; done \
    >"$etc/crontab"
  chmod 644 "$etc/crontab"
  # Each job is called once before the daemon starts, so that its previous period has run.
  exec unshare --mount --uts bash -ec '
    mount --bind "$1" /etc
    mount -t tmpfs none /run
    mount -t tmpfs none /var/spool
    mkdir -p /var/spool/cron/crontabs
    [ "$2" != 2 ] || mount -t tmpfs none /usr/share/zoneinfo
    hostname "machine$2"
    . /etc/machine
    for ((i = 5; i <= $#; ++i)); do "$directory/call" $((i - 5)) "${!i}" "$start"; done
    echo "${EPOCHREALTIME/./}" >/run/started
    exec timeout "$3" env LD_PRELOAD="$preload" FAKETIME="$(printf %+d $((start - EPOCHSECONDS))) x$speed" "$4" -f -L 0
  ' machine "$etc" "$number" $((minutes[$season] * 60 / speed)) "$(command -v cron)" "${schedules[@]}"
}

# abroad SEASON: runs that daemon from 01:35 to after 03:15 in Berlin. Its shell gives the jobs the same clock.
abroad() {
  local etc=$directory/$1-abroad start
  start=$(date -d "${from[$1]}" +%s)
  prepare_etc "$etc" America/New_York
  cat >"$etc/job.sh" <<SCRIPT
#!/bin/sh
echo "\$LOCKD_PERIOD" >>'$directory/$1.abroad'
SCRIPT
  chmod +x "$etc/job.sh"
  {
    printf '%s\n' "PATH=$(dirname "${lockctls[0]}"):/usr/bin:/bin" HOME=/etc LOCKCTL_CONFIG=none LOCKD_NS="$1" \
      "LOCKD_ENDPOINTS=$endpoints" SHELL=/etc/shell
    sed -n 's/^\(15 \* \* \* \*\) \(.*TZ=Europe.*\)/\1 root \2/p' "$root/docs/once.md"
  } >"$etc/crontab"
  cat >"$etc/shell" <<SCRIPT
#!/bin/bash
now=\$(($start + (\${EPOCHREALTIME/./} - \$(</run/started)) * $speed / 1000000))
LD_PRELOAD='$preload' FAKETIME=\$(printf %+d \$((now - EPOCHSECONDS))) FAKETIME_DONT_FAKE_MONOTONIC=1 \\
  exec sh "\$@" >>'$directory/errors' 2>&1
SCRIPT
  chmod 755 "$etc/shell"
  chmod 644 "$etc/crontab"
  exec unshare --mount bash -ec '
    mount --bind "$1" /etc
    mount -t tmpfs none /run
    mount -t tmpfs none /var/spool
    mkdir -p /var/spool/cron/crontabs
    echo "${EPOCHREALTIME/./}" >/run/started
    exec timeout "$2" env LD_PRELOAD="$3" FAKETIME="$(printf %+d $(($4 - EPOCHSECONDS))) x$5" "$6" -f -L 0
  ' abroad "$etc" $((170 * 60 / speed)) "$preload" "$start" $speed "$(command -v cron)"
}

# flock_results NAME COMMANDS: runs the commands on a new machine, then its cron, and prints the exit code of each job.
flock_results() {
  local etc=$directory/$1 results=$directory/$1.results
  prepare_etc "$etc" $zone
  mkdir "$etc/lockd"
  { echo "endpoints = \"$endpoints\""; grep '^flock-' "$root/docs/scripts.md"; } >"$etc/lockd/lockctl.toml"
  printf '%s\n' 'exec 9>/var/lock/deploy' 'flock -n 9' >"$etc/script.sh"
  sed "s|\(.*\): \(.*\)|@reboot root \2; echo \1=\$? >>$results|" >"$etc/crontab" <<'JOBS'
absolute: /usr/bin/flock -n /srv/app/absolute.lock true
bare: flock -n /srv/app/bare.lock true
script: sh /etc/script.sh
free: /usr/bin/flock -n /srv/app/free.lock printenv LOCKD_TOKEN >/dev/null
unlisted: /usr/bin/flock -n /var/lock/unlisted true
JOBS
  chmod 644 "$etc/crontab"
  : >"$results"
  unshare --mount --pid --fork --kill-child --mount-proc bash -ec '
    mount --bind "$1" /etc
    for path in /run /srv /var/spool /usr/local/bin; do mount -t tmpfs none $path; done
    mkdir -p /run/lock /srv/app /var/spool/cron/crontabs
    for path in /usr/bin /var/lib/dpkg; do
      mkdir -p /run/upper$path /run/work$path
      mount -t overlay -o lowerdir=$path,upperdir=/run/upper$path,workdir=/run/work$path none $path
    done
    cp /dev/stdin /usr/local/bin/lockctl
    chmod +x /usr/local/bin/lockctl
    PATH=/usr/local/bin:/usr/bin:/usr/sbin sh -ec "$2" >/run/output 2>&1 || { cat /run/output >&2; exit 1; }
    "$3" -f -L 0 &
    until [ "$(wc -l <"$4")" = "$(wc -l </etc/crontab)" ] || ((SECONDS > 120)); do sleep 0.1; done
  ' machine "$etc" "$2" "$(command -v cron)" "$results" <"${lockctls[0]}"
  sort "$results" | paste -sd' '
}

# expect_flock NAME COMMANDS RESULTS
expect_flock() {
  local results
  results=$(flock_results "$1" "$2")
  echo "flock under cron, $1: $results"
  [ "$results" = "$3" ] || die 1 "expected $3"
}

# Another machine holds these, so a job that uses the cluster exits with 1.
lockctl -q acquire -t 1h flock/srv/app/absolute.lock,flock/srv/app/bare.lock,flock/run/lock/deploy >/dev/null
recipe=$(sed -n '/^dpkg-divert/,/^```/{/^```/!p}' "$root/docs/scripts.md")
undo=$(sed -n 's/.*`\(rm .usr.bin.flock[^`]*\)`.*/\1/p' "$root/docs/scripts.md")
bypassed='absolute=0 bare=0 free=1 script=0 unlisted=0'
expect_flock link 'ln -s lockctl /usr/local/bin/flock' "$bypassed"
expect_flock recipe "$recipe" 'absolute=1 bare=1 free=0 script=1 unlisted=0'
expect_flock undone "$recipe"$'\n'"$undo" "$bypassed"

for season in spring autumn; do
  abroad $season &
  daemons+=($!)
  for number in 0 1 2; do
    machine $season $number &
    daemons+=($!)
  done
done
for daemon in "${daemons[@]}"; do
  code=0
  wait "$daemon" || code=$?
  [ $code = 124 ] || die 1 "a daemon ended early with status $code"
done

# A job must run as often in a quarter of an hour as one machine's cron calls it.
failed=0
printf '%-7s %-15s %5s %5s %5s %7s\n' season schedule calls runs lost doubled
for season in spring autumn; do
  for i in "${!schedules[@]}"; do
    awk -v job="$season/$i" -v season=$season -v schedule="${schedules[i]}" '
      $1 != job { next }
      FILENAME == "calls" && ++by_machine[$2, $3] > calls[$2] { calls[$2] = by_machine[$2, $3] }
      FILENAME == "runs" { ++runs[$2] }
      END {
        for (quarter in calls) {
          called += calls[quarter]
          ran += runs[quarter]
          if (runs[quarter] < calls[quarter]) lost += calls[quarter] - runs[quarter]
          else doubled += runs[quarter] - calls[quarter]
        }
        printf "%-7s %-15s %5d %5d %5d %7d\n", season, schedule, called, ran, lost, doubled
        # The only job without a call is the wildcard job in the skipped hour.
        exit lost + doubled > 0 || (called == 0) != (season schedule == "spring*/15 2 * * *")
      }' calls runs || failed=1
  done
done
for expected in spring=2027-03-28T03:15:00+02:00 autumn=2027-10-31T03:15:00+01:00; do
  ran=$(cat "${expected%=*}.abroad") || :
  echo "${expected%=*}: the machine in New York has run the periods '$ran'"
  [ "$ran" = "${expected#*=}" ] || failed=1
done
echo "$(wc -l <calls) calls by three machines, $(wc -l <runs) runs, $(wc -l <errors) lines of errors and warnings"
head -n 10 errors
[ $failed = 0 ] && [ ! -s errors ]
