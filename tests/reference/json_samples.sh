# Requires start_server. Runs every subcommand of lockctl that prints JSON, in states that make it print each
# optional field. Each line of output is the name of a region of docs/reference/json.md, a space, and an object.

require test jq

# label REGION: fails without input.
label() { grep . | sed "s/^/$1 /"; }
fails() { ! "$@"; }
# sample REGION ARG...: runs lockctl, which must succeed.
sample() { lockctl --output json "${@:2}" 2>>lockctl.log | label "$1"; }
# sample_failure REGION ARG...: runs lockctl, which must fail.
sample_failure() { fails lockctl --output json "${@:2}" 2>>lockctl.log | label "$1"; }
sample_error() { fails lockctl --output json -q "$@" 2>&1 >/dev/null | label error; }
quietly() { "$@" >/dev/null 2>>lockctl.log; }
# matching FILTER [FILE]: prints the lines for which FILTER is true, and fails if there is none. The lines are
# unchanged, because jq would change the type of a number such as 1.0.
matching() { jq -Rr "select(fromjson | $1)" "${@:2}" | grep .; }
# shows FIELD ARG...: prints lockctl's objects that have a value for FIELD at any depth.
shows() { lockctl --output json "${@:2}" | matching "any(.. | objects; .$1 != null)"; }
interrupt() { kill "$1"; wait "$1" || :; }

locks() {
  local token
  sample acquire acquire --ttl 1h plain
  sample acquire acquire --ttl 1h --semaphore 2 counted
  sample acquire acquire --ttl 1h --any pool/a,pool/b
  sample acquire acquire --owner pipeline endless
  sample hold check endless --owner pipeline
  sample name status endless
  token=$(lockctl acquire --ttl 1h short)
  sample hold check short --token "$token"
  sample hold renew short --token "$token" --ttl 1h
  sample hold downgrade short --token "$token"
  sample release release short --token "$token"
  sample_failure hold check short --token "$token"
  token=$(lockctl acquire --ttl 1h broken)
  sample break break broken --token "$token" --reason test

  lockctl -q acquire --semaphore 2 plain,other >/dev/null &
  eventually 60 shows line status plain
  sample name status plain
  interrupt $!
}

records() {
  sample status-set status record --set 'done' --code 0 --value text
  quietly lockctl status cleared --set 'done'
  sample status-clear status cleared --clear
  sample name status record --wait
  quietly lockctl once job --every 1d -- true
  # The hold is broken while the job runs, so its result is late.
  quietly lockctl once late --ttl 1h -- sh -c 'lockctl break late --token $LOCKD_TOKEN --now --reason test' || :
  sample name ls
}

jobs_and_pools() {
  fails quietly lockctl once failing --every 1d --max-hold 1h --keep-stderr -- sh -c 'echo why >&2; false'
  fails quietly lockctl once missing --every 1d -- ./missing
  # This job succeeds, because a failure near the end of so short a period would add a field only sometimes.
  quietly lockctl once frequent --every 1s --grace 0s -- true
  eventually 60 shows late_ms jobs frequent
  sample name jobs
  sample job-pause jobs frequent --pause --for 1h
  sample name jobs
  sample job-pause jobs frequent --pause
  quietly lockctl once frequent --every 1s -- true
  sample name jobs
  sample job-pause jobs frequent --resume
  sample once-dry-run once --every day --dry-run planned
  sample status-clear jobs frequent --remove
  sample pool-change pool add rigs rig1 rig2 --label gpu=a100
  sample pool-change pool drain rigs rig1 --reason test
  sample acquire acquire --ttl 1h --pool rigs
  lockctl -q acquire --pool rigs >/dev/null &
  eventually 60 shows pool_waiters pool ls
  sample name pool ls
  sample_failure name status rigs
  interrupt $!
}

keys() {
  local binary=$'\xff'
  sample kv-put kv put text value --ttl 1h
  sample kv-put kv put "$binary" "$binary"
  sample kv-next kv next counter
  sample kv-next kv next "counter$binary"
  sample kv-txn kv txn '{"then": [{"add": "counter"}]}'
  sample key kv get text
  sample key kv ls
  lockctl -q kv export | sample kv-import kv import -
  sample kv-rm kv rm counter
}

watches() {
  lockctl --output json watch >names.out &
  eventually 60 matching .view names.out
  quietly lockctl run --note leader watched -- lockctl status watched --set 'done' --code 0
  eventually 60 matching '.what == "released"' names.out
  interrupt $!
  label watch <names.out

  lockctl --output json kv watch >keys.out &
  eventually 60 matching '.reset' keys.out
  quietly lockctl kv put $'\xff' $'\xfe'
  quietly lockctl kv put text last
  eventually 60 matching '.value == "last"' keys.out
  interrupt $!
  matching 'has("log_index")' keys.out | label kv-watch
  matching '.reset' keys.out | label watch
  matching 'has("log_index") or .reset | not' keys.out | label key
}

measure_handoff() {
  shows handoff_p50_us bench --workload contended --clients 2 --warmup 0s --secs 200ms >bench.out
}
administration() {
  sample metrics metrics
  sample health health
  sample snapshot snapshot --server "$LOCKD_ENDPOINTS"
  sample backup backup backup.out
  sample cluster cluster init example 127.0.0.1 --dir bundles --user ann --no-install
  sample cert-show cert show certs/ca.crt certs/127.0.0.1.crt
  eventually 60 measure_handoff
  label bench <bench.out
  sample_error ls --no-such-flag
}

access() {
  sample changed access allow admin administer '*'
  sample changed access join team ci
  sample changed access quota 'team/*' locks=1
  sample access-key access key ci --lasts 1h
  sample_failure access-test access test ci see team/a
  sample access access
  # This client has only an access key, whose account lacks the permission to lock.
  quietly lockctl access allow ci see 'team/*'
  (
    LOCKD_ACCESS_KEY=$(lockctl -q access key ci)
    export LOCKD_ACCESS_KEY
    unset LOCKD_CERT LOCKD_KEY
    sample_error acquire team/a
  )
  sample audit audit --all
}

recovery() {
  kill -STOP "${pids[server0]}"
  sample_failure health --timeout 50ms health
  kill -CONT "${pids[server0]}"
  stop server0
  quietly lockd recover --data data --yes
  start_server
  sample name status plain
}

cluster() {
  unset ${!LOCKD_*}
  sample dev-up dev up --dir . --servers 2 --http --redis --faults
  sample dev-add dev add
  sample dev-up dev endpoints worker
  sample dev-fault dev partition worker
  sample dev-fault dev delay 1s worker --from 1 --for 1h
  quietly lockctl dev heal --for 10m
  sample dev-ls dev ls
  sample dev-status dev status
  lockctl --output json dev status | jq -c '.faults[]' | label dev-fault
  sample dev-logs dev logs
  sample members members
  sample changed members priority 2 5
  sample raise-level members raise-level
  sample transfer transfer 2
  sample grace grace
  sample grace grace end
  sample group-number groups add
  sample group-number groups split m
  sample groups groups
  sample groups-set groups set
  quietly lockctl dev kill 3
  sample_failure snapshot snapshot --all --wait 50ms
}

locks
records
jobs_and_pools
keys
watches
administration
access
recovery
cluster
