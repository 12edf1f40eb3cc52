#!/usr/bin/env bash
# Runs the Python and Node locks of docs/examples through leader kills, and cuts a holder off from the cluster.
#
# Exit status: 0 passed, 1 failed, 69 a program is missing.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"

require examples lockd lockctl python3 node
if [ "${1:-}" != inside ]; then
  set_up
  lockctl -q dev run --servers 3 --http --faults -- "$(readlink -f "$0")" inside "$directory"
  exit
fi
cd "$2"
directory=$PWD
export no_proxy='*' PYTHONDONTWRITEBYTECODE=1
cp "$root"/docs/examples/lockd_lock.* .

# Both take the lock NAME until the file `finished` exists, work for SECONDS each time, and log that to NAME.events.
cat >worker.py <<'SCRIPT'
import os, sys
from lockd_lock import LockError, hold
name, seconds = sys.argv[1], float(sys.argv[2])
def log(*words):
    with open(name + ".events", "a") as events: print(*words, file=events)
while not os.path.exists("finished"):
    try:
        with hold(os.environ["LOCKD_HTTP_URLS"].split(","), name, lease=5) as lock:
            log("enter", lock.token)
            log("lost" if lock.lost.wait(seconds) else "leave", lock.token)
    except LockError as error:
        sys.exit(error.code)
SCRIPT
cat >worker.mjs <<'SCRIPT'
import {appendFileSync, existsSync} from "node:fs";
import {setTimeout as sleep} from "node:timers/promises";
import {withLock} from "./lockd_lock.mjs";
const [name, seconds] = process.argv.slice(2);
const log = (...words) => appendFileSync(`${name}.events`, `${words.join(" ")}\n`);
while (!existsSync("finished")) {
  await withLock(process.env.LOCKD_HTTP_URLS.split(","), name, async ({token, signal}) => {
    log("enter", token);
    log(await sleep(seconds * 1000, "leave", {signal}).catch(() => "lost"), token);
  }, {leaseMs: 5000}).catch((error) => { console.error(error.code); process.exit(1); });
}
SCRIPT
declare -A workers=([python]='python3 worker.py' [node]='node worker.mjs')
entries() { [ "$(grep -c enter "$1.events")" -ge "$2" ]; }
# Every hold must end before the next begins, and have a higher token.
are_in_turn() {
  awk '$1 == "enter" { if (inside || $2 <= token) exit 1; inside = 1; token = $2; next }
    { if (!inside || $2 != token) exit 1; inside = 0 }' "$1.events"
}

# The holds of `long` last longer than their lease, so they must be renewed across a kill.
for language in python node; do
  for number in 1 2; do start "$language$number" ${workers[$language]} short 0.05; done
  start "${language}3" ${workers[$language]} "long-$language" 7
done
for _ in 1 2 3 4 5 6; do
  eventually 60 entries short $(($(grep -sc enter short.events || :) + 20))
  lockctl -q dev kill leader
  eventually 60 entries short $(($(grep -c enter short.events) + 20))
  lockctl -q dev up >/dev/null
done
touch finished
for name in "${!pids[@]}"; do wait "${pids[$name]}" || die 1 "$name has failed: $(cat "$name.log")"; done
for name in short long-python long-node; do are_in_turn $name || die 1 "two clients have held $name"; done
echo "ok      $(cat ./*.events | grep -c leave) holds through 6 leader kills, none lost"

for language in python node; do
  rm finished
  start cut bash -c "eval \"\$(lockctl dev endpoints $language --env)\"; exec ${workers[$language]} $language 60"
  eventually 20 entries $language 1
  start successor ${workers[$language]} $language 0.05
  lockctl -q dev partition $language
  eventually 30 entries $language 2
  touch finished
  wait "${pids[successor]}"
  if wait "${pids[cut]}"; then die 1 "the $language client has reported no error after a loss"; fi
  are_in_turn $language && grep -q lost $language.events || die 1 "the $language client was told too late"
  lockctl -q dev heal
  echo "ok      a $language client that is cut off is told before its successor starts"
done

# Both take a free lock once, with a wait of WAIT seconds, and print an error's message.
cat >once.py <<'SCRIPT'
import os, sys
from lockd_lock import LockError, hold
try:
    with hold(os.environ["LOCKD_HTTP_URLS"].split(","), "python", wait=int(sys.argv[1]),
              access_key=os.environ.get("KEY", "")): pass
except LockError as error:
    sys.exit(str(error))
SCRIPT
cat >once.mjs <<'SCRIPT'
import {withLock} from "./lockd_lock.mjs";
await withLock(process.env.LOCKD_HTTP_URLS.split(","), "node", async () => {},
  {waitMs: process.argv[2] * 1000, accessKey: process.env.KEY}).catch((error) => { console.error(error.message); process.exit(1); });
SCRIPT
lockctl -q dev pause 1
for client in 'python3 once.py' 'node once.mjs'; do
  timeout 50 $client 3600 || die 1 "$client has spent its wait on a paused server"
done
lockctl -q dev resume 1
echo "ok      a paused server does not use up the wait"

lockctl -q dev run --servers 1 --http --tls -- bash -ec '
  export KEY=$(lockctl -q access key dev)
  for client in "python3 once.py" "node once.mjs"; do
    SSL_CERT_FILE=$LOCKD_CA NODE_EXTRA_CA_CERTS=$LOCKD_CA $client 0
    KEY=$(printf "%s\r\n" "$KEY") SSL_CERT_FILE=$LOCKD_CA NODE_EXTRA_CA_CERTS=$LOCKD_CA $client 0
    timeout 50 $client 3600 2>&1 | grep -q certificate
  done' || die 1 "a client has failed with TLS, or has not named an untrusted certificate"
echo "ok      the clients work with TLS, and name an untrusted certificate"

for client in 'python3 once.py' 'node once.mjs'; do
  for wrong in KEY=$'secret\nline' LOCKD_HTTP_URLS={127.0.0.1:1,http://user:secret@127.0.0.1:1}; do
    said=$(env "$wrong" timeout 50 $client 3600 2>&1) && die 1 "$client has accepted $wrong"
    [[ $said =~ 'invalid characters'|'must be a list' && $said != *secret* ]] || die 1 "$client with $wrong: $said"
  done
done
echo "ok      the clients refuse an invalid key or URL at once, and do not print it"
