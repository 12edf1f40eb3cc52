# Removes the members whose pods are about to be deleted: those numbered $REPLICAS or higher.
# A pod's host name is $NAME-NUMBER.$DOMAIN. A failure stops the upgrade before any pod is deleted.
set -eu

# Succeeds unless DNS confirms that there is no surplus pod. A cluster has at most nine.
may_have_surplus_pods() {
  for number in $(seq "$REPLICAS" 8); do
    nslookup -type=a "$NAME-$number.$DOMAIN." 2>&1 | grep -q NXDOMAIN || return 0
  done
  return 1
}

# Other upgrades must work without a majority and without credentials, because they may be the repair.
if ! may_have_surplus_pods; then
  echo "no pod is to be deleted"
  exit
fi

refuse() {
  echo "cannot lower replicas to $REPLICAS: $1" >&2
  exit 1
}

members=$(lockctl members --output json) ||
  refuse "cannot list the members; this needs a majority, and with TLS an administrator's certificate"
ids=
for number in $(seq "$REPLICAS" 8); do
  address=$NAME-$number.$DOMAIN:7101
  ids=$ids$(echo "$members" | grep -F "\"address\":\"$address\"" | sed 's/.*"id":\([0-9]*\).*/ \1/')
done
# shellcheck disable=SC2086
[ -z "$ids" ] || lockctl members remove --wait 1m $ids || refuse "the members$ids were not removed"
