#!/usr/bin/env bash
# Tests the packages in a Debian container with systemd: installation, upgrade under load, removal and purge. Nothing
# outside the container is installed, configured or started.
#
#   tests/packaging/service.sh PACKAGES       the folder that ./dev package has written; ./dev service runs both
#
# Exit status: 0 everything matches docs/operations.md, 1 something does not, 77 skipped because no Debian container can
# run here.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
packages=$(readlink -f "${1:?the folder with the packages}")

skip() { echo "service: skipped: $*" >&2; exit 77; }
[ "$(id -u)" = 0 ] || skip "only root can run a Debian in a container"
for program in debootstrap systemd-nspawn systemd-analyze nsenter dpkg-deb; do
  command -v $program >/dev/null || skip "$program is not there; run ./dev service"
done
suite=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
mirror=$(apt-get indextargets --format '$(SITE)' 'Created-By: Packages' "Codename: $suite" 2>/dev/null |
  head -n 1)
[ -n "$mirror" ] || skip "no Debian archive is known to apt"

# The root is built only once, because that takes a minute or two.
root=$PWD/build/debian-$suite
if [ ! -d "$root" ]; then
  rm -rf "$root.part"
  debootstrap --variant=minbase --include=systemd-sysv,dbus,adduser,libsqlite3-0,libssl3,libc-ares2,curl \
    "$suite" "$root.part" "$mirror" >"$root.log" 2>&1 ||
    { tail -n 3 "$root.log" >&2; skip "debootstrap has failed; see $root.log"; }
  mv "$root.part" "$root"
fi

folder=$(mktemp -d "${TMPDIR:-/tmp}/service.XXXXXX")
container=
end_container() {
  [ -z "$container" ] || { kill "$container" 2>/dev/null && wait "$container" 2>/dev/null; } || :
  rm -rf "$folder"
}
trap end_container EXIT

# A copy of the package serves as a later version.
mkdir "$folder/packages"
cp "$packages"/* "$folder/packages"
deb=$(cd "$packages" && echo lockd_*.deb)
dpkg-deb -R "$packages/$deb" "$folder/later"
sed -i 's/^Version: .*/&+later/' "$folder/later/DEBIAN/control"
dpkg-deb --root-owner-group -b "$folder/later" "$folder/packages/later.deb" >/dev/null
# The example of docs/library.md is built outside the container, with the files of liblockd-dev.
for each in "$packages"/liblockd*.deb; do dpkg-deb -x "$each" "$folder/library"; done
library=$(dirname "$(find "$folder/library" -name liblockd.so)")
sed -n '/^```cpp$/,/^```$/{/^```/d;p}' docs/library.md | sed '/^}/q' >"$folder/deploy.cpp"
g++ -std=c++20 -I "$folder/library/usr/include" "$folder/deploy.cpp" -L "$library" -llockd -o "$folder/packages/deploy"
# Every command goes through this script. It exists only in the container, so no command can run on the host.
cat >"$folder/packages/run" <<'RUN'
#!/bin/sh
exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin TERM=dumb LOCKD_ENDPOINTS=127.0.0.1:7101 "$@"
RUN
chmod +x "$folder/packages/run"

# Writes go to memory and vanish with the container. Its only network is its own loopback.
systemd-nspawn -q -D "$root" --volatile=overlay --register=no --keep-unit --private-network \
  --machine="lockd-$$" --bind="$folder/packages:/packages" --console=pipe --boot \
  </dev/null >"$folder/console" 2>&1 &
container=$!
inside() { nsenter --all --target "$init" -- /packages/run "$@"; }
for ((i = 0; i < 300; ++i)); do
  init=$(pgrep -P "$container" || :)
  [ -z "$init" ] || ! inside test -S /run/systemd/private 2>/dev/null || break
  kill -0 "$container" 2>/dev/null || break
  sleep 0.1
done
inside systemctl is-system-running --wait >/dev/null 2>&1 ||
  { cat "$folder/console" >&2; skip "systemd doesn't run in a container here"; }

failures=0
say() { printf '%s\n' "$*"; }
# WHAT COMMAND…: the command must succeed in the container.
holds() {
  local what=$1 from=${EPOCHREALTIME/./}
  shift
  if inside "$@" >"$folder/out" 2>&1; then
    printf 'ok      %-72s %6d ms\n' "$what" $(((${EPOCHREALTIME/./} - from) / 1000))
  else
    say "FAILED  $what"
    sed 's/^/        /' "$folder/out"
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
is_so "a C++ program takes one" 'dpkg -i /packages/liblockd0*.deb && /packages/deploy | grep "deploying with token"'
is_so "and so does curl" 'sed -i "s/^#http = /http = /" /etc/lockd/lockd.toml && systemctl restart lockd &&
  curl -sf --json "{\"lease\": \"10s\"}" http://127.0.0.1:7180/v1/locks/house | grep token'
is_so "by a server of its own user" '[ "$(stat -c %U:%a /var/lib/lockd)" = lockd:700 ] &&
  [ "$(stat -c %U "/proc/$(systemctl show lockd -P MainPID)")" = lockd ]'
is_so "every user finds it through lockctl.toml" '(umask 022 && echo "endpoints = [\"127.0.0.1\"]" >/etc/lockd/lockctl.toml)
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
  systemctl daemon-reload && systemctl restart lockd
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
  --history /packages/history >"$folder/load" 2>&1 &
load=$!
sleep 2
holds "the later version is installed" dpkg -i /packages/later.deb
is_so "while clients work" 'grep -qs "^lockctl" /proc/[0-9]*/comm'
wait "$load" || { say "FAILED  the load: $(tail -n 1 "$folder/load")"; failures=$((failures + 1)); }
is_so "a new server runs" "[ \$(systemctl show lockd -P MainPID) != $before ] && systemctl -q is-active lockd"
holds "nothing was lost that a client had been told" raftsim check /packages/history
. tests/lib/histories.sh
history=$folder/packages/history
say "        $(grants "$history" | wc -l) grants, at most $(longest_gap "$history" 0 1000000000) ms between two"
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
[ $failures = 0 ]
