#!/usr/bin/env bash
# Tests the packages in a Debian container with systemd: installation, upgrade under load, removal and purge. Nothing
# outside the container is installed, configured or started.
#
#   tests/packaging/service.sh PACKAGES RELEASED    the folder of ./dev package, and the programs of 0.7.0
#
# Exit status: 0 everything matches docs/operations.md, 1 something does not or a download has failed, 69 a program is
# missing, 77 skipped because this user or kernel may not run a container.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
. "$root/tests/lib/systemd_container.sh"
. "$root/tests/lib/histories.sh"
require service dpkg-deb systemd-analyze g++ jq

# A copy of the package serves as a later version.
deb=$(cd "$packages" && echo lockd_*.deb)
dpkg-deb -R "$packages/$deb" "$directory/later"
sed -i 's/^Version: .*/&+later/' "$directory/later/DEBIAN/control"
dpkg-deb --root-owner-group -b "$directory/later" "$directory/packages/later.deb" >/dev/null
# The package of 0.7.0 is put together from its programs and its files in the Git history.
released=$(readlink -f "${2:?the folder with the programs of 0.7.0}") old=$directory/released
commit=ec27239
dpkg-deb -R "$packages/$deb" "$old"
rm "$old/DEBIAN/md5sums"
for file in debian/{postinst,postrm,prerm}:DEBIAN lockd.toml:usr/share/lockd lockd.service:lib/systemd/system; do
  git show "$commit:packaging/${file%:*}" >"$old/${file#*:}/$(basename "${file%:*}")"
done
sed -i 's/^Version: .*/Version: 0.7.0/' "$old/DEBIAN/control"
cp "$released/lockd" "$old/usr/bin"
cp "$released/lockctl" "$directory/packages/released-lockctl"
dpkg-deb --root-owner-group -Znone -b "$old" "$directory/packages/released.deb" >/dev/null
# The example of docs/library.md is built outside the container, with the files of liblockd-dev.
for each in "$packages"/liblockd*.deb; do dpkg-deb -x "$each" "$directory/library"; done
library=$(dirname "$(find "$directory/library" -name liblockd.so)")
sed -n '/^```cpp$/,/^```$/{/^```/d;p}' docs/library.md | sed '/^}/q' >"$directory/deploy.cpp"
g++ -std=c++20 -I "$directory/library/usr/include" "$directory/deploy.cpp" -L "$library" -llockd \
  -o "$directory/packages/deploy"
boot container
endpoint=unix:/run/lockd/lockd.sock
inside() { in_container container env LOCKD_ENDPOINTS=$endpoint "$@"; }

failures=0
say() { printf '%s\n' "$*"; }
# WHAT COMMAND…: the command must succeed in the container.
holds() {
  local what=$1 from=${EPOCHREALTIME/./}
  shift
  if inside "$@" >"$directory/out" 2>&1; then
    printf 'ok      %-72s %6d ms\n' "$what" $(((${EPOCHREALTIME/./} - from) / 1000))
  else
    say "FAILED  $what"
    sed 's/^/        /' "$directory/out"
    failures=$((failures + 1))
  fi
}
# WHAT SCRIPT: the script must succeed in the container.
is_so() { holds "$1" bash -ec "$2"; }
# Retries the script for up to ten seconds.
until_so() {
  is_so "$1" "for ((i = 0; i < 100; ++i)); do if $2; then exit 0; fi; sleep 0.1; done
    systemctl status lockd --no-pager; exit 1"
}

say "Static programs in a root with nothing else"
is_so "have all that they need" 'mkdir /empty &&
  tar -xzf /packages/lockd-*-$(uname -m).tar.gz --strip-components 1 -C /empty'
holds "serve" systemd-run -q -p Type=exec \
  chroot /empty /bin/lockd --data /data --listen localhost:7100 --members localhost:7100
holds "take a lock" chroot /empty /bin/lockctl --endpoints localhost:7100 run deploy -- /bin/lockctl --version
is_so "and read a hosts file" 'mkdir /empty/etc && printf "%s one.test\n" 127.0.0.1 ::1 >/empty/etc/hosts &&
  chroot /empty /bin/lockctl --endpoints one.test:7100 run deploy -- /bin/lockctl --version'

say "From a bare root to a lock"
is_so "lockd, lockctl and raftsim are installed" "cd /packages && dpkg -i $deb lockctl_*.deb raftsim_*.deb"
holds "a command runs under a lock" lockctl run deploy -- true
holds "also for the group lockd" setpriv --reuid nobody --regid nogroup --groups lockd lockctl run deploy -- true
is_so "but for no other user" '! setpriv --reuid nobody --regid nogroup --clear-groups lockctl --timeout 1s ls'
is_so "and no port is open" '! lockctl --endpoints 127.0.0.1:7101 --timeout 1s ls'

say "A missing volume"
is_so "the server starts on an empty directory" 'lockctl acquire -t 1h held && systemctl stop lockd
  lockd check --config /etc/lockd/lockd.toml && mv /var/lib/lockd /var/lib/unmounted && systemctl start lockd'
until_so "founds no cluster" 'lockctl health 2>&1 | grep -q "rm /etc/lockd/state/founded"'
is_so "and has its lock with the volume" 'systemctl stop lockd && rm -r /var/lib/lockd
  mv /var/lib/unmounted /var/lib/lockd && systemctl start lockd && lockctl status --held held'

say "An upgrade from 0.7.0"
endpoint=127.0.0.1:7101
is_so "the old package is set to serve a port" 'dpkg -P lockd && dpkg -i /packages/released.deb &&
  sed -i "s/^listen = .*/listen = \"$LOCKD_ENDPOINTS\"/" /etc/lockd/lockd.toml && systemctl restart lockd &&
  lockctl acquire -t 1h held'
is_so "the new one keeps it for old clients" "dpkg -i /packages/$deb && lockd --version | grep -v ' 0.7.0'
  setpriv --reuid nobody --regid nogroup --clear-groups /packages/released-lockctl run deploy -- true
  lockctl status --held held"
holds "and records that the cluster exists" test -e /etc/lockd/state/founded
is_so "a C++ program takes one" 'dpkg -i /packages/liblockd0*.deb && /packages/deploy >/tmp/out &&
  grep "deploying with token" /tmp/out'
is_so "and so does curl" 'sed -i "s/^#http = /http = /" /etc/lockd/lockd.toml && systemctl restart lockd &&
  curl -sf --json "{\"lease\": \"10s\"}" http://127.0.0.1:7180/v1/locks/house >/packages/reply'
json_is '.[0].token > 0' "$directory/packages/reply" || { say "FAILED  curl got no token"; failures=$((failures + 1)); }
is_so "by a server of its own user" '[ "$(stat -c %U:%a /var/lib/lockd)" = lockd:700 ] &&
  [ "$(stat -c %U "/proc/$(systemctl show lockd -P MainPID)")" = lockd ]'
is_so "every user finds it through lockctl.toml" 'umask 022
  echo "endpoints = [\"127.0.0.1\"]" >/etc/lockd/lockctl.toml
  env -u LOCKD_ENDPOINTS setpriv --reuid nobody --regid nogroup --clear-groups lockctl run deploy -- true
  rm /etc/lockd/lockctl.toml'
is_so "which starts with the machine" 'systemctl is-enabled lockd'
is_so "systemd finds nothing wrong with its unit" '! systemd-analyze verify --man=no lockd.service 2>&1 | grep .'
is_so "nor much that it could do to the machine" 'systemd-analyze security --threshold=20 lockd.service'

say "What systemd does for it"
is_so "reads changed settings" 'echo "verbose = true" >>/etc/lockd/lockd.toml && systemctl reload lockd'
until_so "and the journal says so" 'journalctl -u lockd | grep -q "reloaded the configuration; applied: verbose"'
is_so "has a watchdog" 'mkdir -p /run/systemd/system/lockd.service.d
  printf "[Service]\nWatchdogSec=1s\n" >/run/systemd/system/lockd.service.d/test.conf
  systemctl daemon-reload
  systemctl restart lockd
  # Twice as long as it waits.
  sleep 2 && [ "$(systemctl show lockd -P NRestarts)" = 0 ]'
is_so "that ends a server which hangs" 'kill -STOP "$(systemctl show lockd -P MainPID)"'
until_so "and starts it again" '[ "$(systemctl show lockd -P NRestarts)" = 1 ] && systemctl -q is-active lockd'
is_so "as after a crash" 'kill -SEGV "$(systemctl show lockd -P MainPID)"'
until_so "…" '[ "$(systemctl show lockd -P NRestarts)" = 2 ] && systemctl -q is-active lockd'
is_so "but not with wrong settings" 'echo "listen-to = 1" >>/etc/lockd/lockd.toml; ! systemctl restart lockd'
is_so "which it leaves to somebody" '[ "$(systemctl show lockd -P ExecMainStatus)" = 64 ] &&
  systemctl -q is-failed lockd'
is_so "who mends them" 'sed -i "/listen-to/d" /etc/lockd/lockd.toml
  rm -r /run/systemd/system/lockd.service.d && systemctl daemon-reload && systemctl restart lockd'

say "An upgrade under load"
for place in 2 3; do
  holds "server $place joins" systemd-run -q --unit "lockd-$place" -p Type=notify -p User=lockd \
    -p "StateDirectory=lockd-$place" /usr/bin/lockd --data "/var/lib/lockd-$place" \
    --listen "127.0.0.1:710$place" --join 127.0.0.1:7101
done
three=127.0.0.1:7101,127.0.0.1:7102,127.0.0.1:7103
until_so "three servers vote" '[ "$(lockctl members | grep -c "leader\|voter")" = 3 ]'
holds "a record is written" lockctl status deploy --set done
before=$(inside systemctl show lockd -P MainPID)
inside lockctl --endpoints $three -q bench --workload mixed --clients 8 --warmup 0s --secs 15 \
  --history /packages/history >"$directory/load" 2>&1 &
load=$!
load_has_begun() { inside lockctl --output json ls bench/ | json_is 'any(.record)'; }
eventually 10 load_has_begun
holds "the later version is installed" dpkg -i /packages/later.deb
is_so "while clients work" 'grep -qs "^lockctl" /proc/[0-9]*/comm'
wait "$load" || { say "FAILED  the load: $(tail -n 1 "$directory/load")"; failures=$((failures + 1)); }
is_so "a new server runs" "[ \$(systemctl show lockd -P MainPID) != $before ] && systemctl -q is-active lockd"
holds "nothing was lost that a client had been told" raftsim check /packages/history
history=$directory/packages/history
granted=$(grants "$history" | wc -l)
gap=$(longest_gap "$history" 0 1000000000)
say "        $granted grants, at most $gap ms between two"
is_so "the settings are still the machine's own" 'tail -n 1 /etc/lockd/lockd.toml | grep "verbose = true"'

say "Away"
holds "removed" dpkg -r lockd
is_so "it has stopped, and has left settings and data" '! systemctl -q is-active lockd &&
  [ -s /etc/lockd/lockd.toml ] && [ -d /var/lib/lockd ]'
holds "installed again" dpkg -i "/packages/$deb"
is_so "it serves, and knows what it knew" 'systemctl -q is-active lockd && lockctl status deploy | grep done'
holds "purged" dpkg -P lockd
is_so "nothing is left but its user" '[ ! -e /etc/lockd ] && [ ! -e /var/lib/lockd ] &&
  ! systemctl cat lockd 2>/dev/null && id lockd'

is_so "installed on a mount point" "mkdir /var/lib/lockd && mount -t tmpfs data /var/lib/lockd &&
  dpkg -i /packages/$deb && touch /etc/lockd/server.key"
holds "purged there" dpkg -P lockd
is_so "only the mount point is left" '[ ! -e /etc/lockd ] && [ -z "$(ls -A /var/lib/lockd)" ] &&
  umount /var/lib/lockd && rmdir /var/lib/lockd'

say "Moving, restoring and recovering"
cp docs/operations.md tests/packaging/runbook.sh "$directory/packages"
nsenter --net --target "$(init_of container)" ip address add 10.0.0.1/32 dev lo
holds "installed afresh" dpkg -i "/packages/$deb"
holds "the manual's commands work with TLS" /packages/runbook.sh
[ $failures = 0 ]
