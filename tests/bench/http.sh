#!/usr/bin/env bash
# http.sh: measures lock-unlock pairs per second over HTTP and over lockctl's protocol, in alternation. Three servers
# run locally, and each client has its own connection and lock. Prints medians of ROUNDS=3 rounds of SECS=4.
. "$(dirname "$0")/clusters.sh"
require 'bench http' wrk
cd "$directory"
url=$(lockctl -q dev up --dir . --servers 3 --http)
cat >pairs.lua <<'LUA'
-- What a run holds at its end lives on: the next one has other names.
local run, threads, token = os.time(), 0, nil
function setup(thread) threads = threads + 1; thread:set("name", run .. "-" .. threads) end
function request()
  local path = "/v1/locks/" .. name
  if token then return wrk.format("DELETE", path .. "?token=" .. token) end
  return wrk.format("POST", path, nil, "{}")
end
function response(status, _, body)
  if status ~= 200 then print("answered " .. status .. ": " .. body) end
  token = not token and body:match('"token":(%d+)') or nil
end
LUA
# A pair is two requests.
by_http() {
  wrk -t "$1" -c "$1" -d "${SECS:-4}s" -s pairs.lua "$url" |
    awk '/^answered/ {exit 1} /^Requests\/sec/ {print $2 / 2}' | grep .
}
by_lockctl() {
  lockctl --output result bench --clients "$1" --secs "${SECS:-4}s" | result_field .per_s
}
printf '%-8s %12s %12s %8s\n' clients 'HTTP' lockctl ratio
for clients in 1 16 64; do
  : >http; : >native
  for ((round = 0; round < ${ROUNDS:-3}; ++round)); do by_http $clients >>http; by_lockctl $clients >>native; done
  awk -v n=$clients -v a="$(median <http)" -v b="$(median <native)" \
    'BEGIN {printf "%-8d %12.0f %12.0f %8.2f\n", n, a, b, a / b}'
done
