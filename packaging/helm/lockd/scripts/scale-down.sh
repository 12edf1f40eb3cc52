# Removes the members numbered $REPLICAS or higher, whether or not their pods run. A pod's host name is
# $NAME-NUMBER.$DOMAIN. $INSTALLED_MEMBERS is the list of the release before this upgrade, if there is one.
# A failure stops the upgrade before any pod is deleted.
set -eu

# Prints the lines of its input that have the address of a surplus pod. A cluster has at most nine pods.
with_surplus() {
  [ "$REPLICAS" -le 8 ] && grep -F "$(seq "$REPLICAS" 8 | sed "s/.*/$NAME-&.$DOMAIN:7101/")"
}

health_of() { lockctl health --output json --timeout 3s --endpoints "$1" 2>/dev/null; }

# Other upgrades must work without a majority and without credentials, because they may be the repair.
is_scaling_down=yes
[ -z "${INSTALLED_MEMBERS:-}" ] || echo "$INSTALLED_MEMBERS" | with_surplus >/dev/null || is_scaling_down=

refuse() {
  echo "cannot remove the members numbered $REPLICAS or higher: $1" >&2
  [ -z "$is_scaling_down" ] || exit 1
  echo "the upgrade continues, because it deletes no pod" >&2
  exit 0
}

# Any server reports the members that it knows, without a majority and without a permission. That is not enough
# for deleting pods: a server that knows no members may have lost its volume.
if ! health_of "${INSTALLED_MEMBERS:-$LOCKD_ENDPOINTS}" | grep -o '"members":[^]]*' | with_surplus >/dev/null &&
  { [ -z "$is_scaling_down" ] || [ -z "${INSTALLED_MEMBERS:-}" ]; }; then
  echo "no member is to be removed"
  exit
fi

# Sets $members to the list before the removal, and $ids to the removed members.
remove_surplus() {
  members=$(lockctl members --output json) ||
    refuse "cannot list the members; this needs a majority, and with TLS an administrator's certificate"
  ids=$(echo "$members" | with_surplus | sed 's/.*"id":\([0-9]*\).*/\1/' | xargs)
  # shellcheck disable=SC2086
  [ -z "$ids" ] || lockctl members remove --wait 1m $ids || refuse "the members $ids were not removed"
}

# Prints the addresses of the surplus servers that reply and have a store. Fails if there are none.
running_surplus() {
  # The installed list also has the servers that an interrupted upgrade has removed.
  addresses=$(echo "$members,${INSTALLED_MEMBERS:-}" | tr '",' '\n' | with_surplus | sort -u | paste -s -d ,)
  [ -n "$addresses" ] && health_of "$addresses" | grep '"reachable":true' | grep -v '"role":"waiting"' |
    sed 's/.*"endpoint":"\([^"]*\)".*/\1/' | with_surplus
}

# A removed server marks its volume for clear-removed.sh and stops, but it can learn of its removal seconds later.
wait_for_surplus() {
  deadline=$(($(date +%s) + 30))
  while [ "$(date +%s)" -lt "$deadline" ] && running=$(running_surplus); do
    echo "waiting for these servers to stop: $(echo "$running" | xargs)"
    sleep 1
  done
}

# A surplus pod with an empty volume can join during the wait, so the last step must be a list without surplus members.
remove_surplus
while :; do
  wait_for_surplus
  remove_surplus
  [ -n "$ids" ] || break
done
