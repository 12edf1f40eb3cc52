#!/usr/bin/env bash
# Runs the README's first commands as a new user would: in a fresh minimal Debian, as an ordinary user with sudo, in a
# clone of this repository's HEAD without ../shared. The tests run beside a local cluster in the clone's root, as the
# quick start leaves one.
#
#   tests/packaging/first_run.sh [SUITE...]      default: bookworm trixie
#
# Only ccache's files outlive a run, in ~/.cache/lockd-first-run. The root of a failed run stays in build/first-run.
# Exit status: 0 the commands work, 1 one does not or a download has failed, 69 a program is missing, 77 skipped because
# this user or kernel may not use a chroot.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
. "$root/tests/lib/debian_root.sh"
cd "$root"

[ "$(id -u)" = 0 ] || die 77 "skipped: only root can create a Debian root"
require first-run debootstrap chroot git
require_namespaces --uts mount -t tmpfs none /mnt
[ $# != 0 ] || set -- bookworm trixie

commands=$(awk '/^## Install/ {section = 1} section && /^```$/ {exit} on; section && /^```sh$/ {on = 1}' README.md)
[[ $commands = './dev try'*'./dev test'* ]] || die 1 "the README does not begin with ./dev try and ./dev test"

for suite; do
  debian=$PWD/build/first-run/$suite cache=${XDG_CACHE_HOME:-$HOME/.cache}/lockd-first-run/$suite
  rm -rf --one-file-system "$debian"
  create_debian_root "$suite" "$debian" sudo,git
  cp -L /etc/hosts /etc/resolv.conf "$debian/etc"
  chroot "$debian" useradd --create-home --shell /bin/bash user
  echo 'user ALL=(ALL) NOPASSWD: ALL' >"$debian/etc/sudoers.d/user"
  git clone -q "file://$root" "$debian/home/user/lockd"
  mkdir -p "$cache" "$debian/home/user/.cache/ccache"
  cat >"$debian/home/user/readme.sh" <<SCRIPT
set -ex
cd lockd
$(grep -v '^./dev test' <<<"$commands" | sed 's|^./dev|time &|')
lockctl dev up
held=\$(lockctl acquire --ttl 24h deploy)
time $(grep '^./dev test' <<<"$commands")
lockctl check deploy --token "\$held"
lockctl dev down
test -z "\$(git status --porcelain)"
SCRIPT
  # The first process of the PID namespace is a shell, which reaps the processes that tests orphan.
  "${isolated[@]}" bash -ec '
    mount --bind "$1" "$1"
    mount -t proc proc "$1/proc"
    for directory in dev sys; do mount --rbind "/$directory" "$1/$directory"; done
    mount --bind "$2" "$1/home/user/.cache/ccache"
    cd "$1"
    pivot_root . mnt
    cd /
    umount --lazy /mnt
    hash -r
    chown -R user: /home/user
    env -i TERM=dumb /usr/sbin/runuser --login user --command "bash readme.sh" </dev/null
    exit $?' - "$debian" "$cache" || die 1 "the README's commands fail in $suite; its root is in $debian"
  rm -rf --one-file-system "$debian"
  echo "ok      the README's commands work in $suite, after $SECONDS s"
done
