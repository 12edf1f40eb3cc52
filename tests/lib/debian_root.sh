# Minimal Debian roots for tests. A script sources this file after cluster.sh.

# create_debian_root SUITE DIRECTORY PACKAGE,...: downloads from the archive that this machine's apt uses. The directory
# appears only when it is complete.
create_debian_root() {
  local own mirror
  own=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
  mirror=$(apt-get indextargets --format '$(SITE)' 'Created-By: Packages' 'Label: Debian' "Codename: $own" 2>/dev/null |
    sed -n 1p)
  [ -n "$mirror" ] || die 1 "no Debian archive is known to apt; run apt-get update"
  rm -rf --one-file-system "$2.part"
  mkdir -p "$2.part"
  debootstrap --variant=minbase --include="$3" "$1" "$2.part" "$mirror" >"$2.log" 2>&1 ||
    { tail -n 3 "$2.log" >&2; die 1 "debootstrap has failed; see $2.log"; }
  mv "$2.part" "$2"
}
