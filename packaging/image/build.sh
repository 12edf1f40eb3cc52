#!/usr/bin/env bash
# Builds the OCI image from the Containerfile with buildah. It needs no daemon and no registry.
#
#   packaging/image/build.sh BUILD ARCH OUTPUT
#
# BUILD is the build directory of statically linked programs, and ARCH is amd64 or arm64. The directory OUTPUT
# receives the archive lockd-VERSION-ARCH.oci.tar and the build context context-ARCH.
set -euo pipefail
umask 022
here=$(dirname "$(readlink -f "$0")")
source=$here/../..

die() { echo "image: $2" >&2; exit "$1"; }

[ $# = 3 ] || die 64 "usage: $0 BUILD ARCH OUTPUT"
build=$1 arch=$2
case $arch in
  amd64) machine=x86-64 strip=x86_64-linux-gnu-strip ;;
  arm64) machine=aarch64 strip=aarch64-linux-gnu-strip ;;
  *) die 64 "unknown architecture '$arch'; use amd64 or arm64" ;;
esac
for tool in buildah file $strip; do
  command -v "$tool" >/dev/null || die 69 "$tool is not on PATH; run ./dev image $arch"
done
for program in lockd lockctl; do
  [[ $(file -bL "$build/$program") == *$machine*static* ]] ||
    die 66 "$build/$program is not a statically linked $arch program; run ./dev image $arch"
done
notices=$build/packaging/third-party-notices
[ -f "$notices" ] || die 66 "$notices does not exist; pass a CMake build directory"

mkdir -p "$3"
output=$(readlink -f "$3")
version=$(sed -n 's/^project(lockd VERSION \([0-9.]*\).*/\1/p' "$source/CMakeLists.txt")
context=$output/context-$arch root=$output/context-$arch/root archive=$output/lockd-$version-$arch.oci.tar
scratch=$(mktemp -d)
trap 'chmod -R u+w "$scratch"; rm -rf "$scratch"' EXIT

# Extracts Debian's BusyBox. The package lists are private, because ARCH may be foreign to this machine.
extract_busybox() {
  local apt=(apt-get -qq -o "APT::Architecture=$arch" -o "APT::Architectures=$arch" -o "Dir::Cache=$scratch"
    -o "Dir::State::Lists=$scratch/lists" -o Dir::State::status=/dev/null -o "APT::Sandbox::User=$(id -un)")
  mkdir -p "$scratch/lists/partial"
  (cd "$scratch" && "${apt[@]}" update && "${apt[@]}" download busybox-static) ||
    die 69 "cannot download Debian's package busybox-static for $arch; check the sources of apt"
  dpkg-deb -x "$scratch"/busybox-static_*.deb "$scratch/busybox"
  mv "$scratch/busybox" "$1"
}
busybox=$output/busybox-$arch
[ -d "$busybox" ] || extract_busybox "$busybox"

rm -rf "$context"
mkdir -p "$root"/{bin,etc,usr/bin,usr/share/doc/lockd} "$context"/volume/{lockd,lockd-state}
for program in lockd lockctl; do $strip -o "$root/usr/bin/$program" "$build/$program"; done
chmod 755 "$root"/usr/bin/*
install "$(find "$busybox" -path '*bin/busybox')" "$root/bin/busybox"
# Debian's BusyBox shell finds the other applets without links.
for applet in sh cp echo sleep true wget; do ln -s busybox "$root/bin/$applet"; done
cp -R /usr/share/zoneinfo "$root/usr/share"
rm -rf "$root"/usr/share/zoneinfo/{localtime,posix,right}
printf 'root:x:0:0::/:/bin/sh\nlockd:x:65532:65532::/:/bin/sh\n' >"$root/etc/passwd"
printf 'root:x:0:\nlockd:x:65532:\n' >"$root/etc/group"
echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
install -m 644 "$source/LICENSE" "$notices" "$root/usr/share/doc/lockd"
install -D -m 644 "$busybox/usr/share/doc/busybox-static/copyright" "$root/usr/share/doc/busybox/copyright"

# A fixed timestamp gives the same image for the same files.
buildah=(buildah --root "$scratch/storage" --runroot "$scratch/run" --storage-driver vfs)
"${buildah[@]}" build --quiet --pull-never --isolation chroot --platform "linux/$arch" \
  --timestamp "${SOURCE_DATE_EPOCH:-0}" --build-arg "VERSION=$version" --file "$here/Containerfile" \
  --tag lockd "$context" >/dev/null
rm -f "$archive"
"${buildah[@]}" push --quiet lockd "oci-archive:$archive:localhost/lockd:$version"
echo "$archive"
