#!/usr/bin/env bash
# Runs the nginx and HAProxy settings of docs/http.md in front of three servers with TLS, on loopback.
#
#   [WAIT_SECONDS=65] tests/clients/proxies.sh
set -uo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"

require proxies lockd lockctl nginx haproxy go node openssl curl jq
set_up
cd "$directory" || exit 1
events=text/event-stream failures=0 poll_interval=0.1 wait_seconds=${WAIT_SECONDS:-65}
export no_proxy='*' NO_PROXY='*' NODE_PATH=${NODE_PATH:-/usr/share/nodejs} GOCACHE=$directory/go-cache
export CURL_CA_BUNDLE=$directory/ca.crt SSL_CERT_FILE=$directory/ca.crt NODE_EXTRA_CA_CERTS=$directory/ca.crt
node_client=(node --no-warnings --experimental-eventsource "$root/tests/clients/node_clients.js")

choose_ports
export LOCKD_ENDPOINTS=$(address 0 1 2)
direct=https://$(address 3)
declare -A proxies=([nginx]=https://$(address 6)/lockd [haproxy]=http://$(address 7)/lockd)

# WHAT COMMAND...: the command must succeed.
check() {
  if "${@:2}" >out 2>&1; then echo "ok      $1"; return; fi
  echo "FAILED  $1"
  sed 's/^/        /' out
  failures=$((failures + 1))
  return 1
}
web() { curl -fsS -m 30 "$@"; }
matches() { cat "$2" && grep -q "$1" "$2"; }
has_lines() { [ "$(grep -c "$2" "$3")" -ge "$1" ]; }
is_event_stream() { web -o /dev/null -w '%{http_code} %{content_type}' -H "Accept: $events" "$1" | grep -x "200 $events"; }
has_waiters() { web "$direct/v1/locks/$1" | json_is ".[0].waiters == $2"; }
admin() { lockctl --ca ca.crt --cert client.crt --key client.key "$@"; }
await_health() { admin health --wait 1m; }
# An EventSource cannot send an access key.
add_rules() { admin access allow client to administer && admin access allow everybody to lock '*'; }

issue_certificates() {
  local new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 1)
  local leaf=(-CA ca.crt -CAkey ca.key -addext basicConstraints=critical,CA:FALSE)
  "${new[@]}" -keyout ca.key -out ca.crt -subj /CN=ca &&
    "${new[@]}" "${leaf[@]}" -keyout client.key -out client.crt -subj /CN=client -addext extendedKeyUsage=clientAuth &&
    "${new[@]}" "${leaf[@]}" -keyout server.key -out server.crt -subj /CN=server -addext extendedKeyUsage=serverAuth \
      -addext subjectAltName=IP:127.0.0.1,DNS:lock1.example
}
start_server() {
  start_lockd "$1" lockd --members "$LOCKD_ENDPOINTS" --http "$(address $(($1 + 3)))" \
    --http-public-url "${proxies[nginx]}" --cert server.crt --key server.key --ca ca.crt
}

# LANGUAGE: prints that block of the manual, with the addresses of this run.
documented() {
  sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{//!p}" "$root/docs/http.md" |
    sed "s/10.0.0.1:7180/$(address 3)/; s/10.0.0.2:7180/$(address 4)/; s/10.0.0.3:7180/$(address 5)/
         s/listen 443/listen $(address 6)/"
}
start_proxies() {
  cat >nginx.conf <<END
daemon off; master_process off; pid nginx.pid;
events {}
http {
  access_log off;
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; scgi_temp_path tmp; uwsgi_temp_path tmp;
  ssl_certificate server.crt; ssl_certificate_key server.key; ssl_protocols TLSv1.3;
$(documented nginx)
}
END
  cat >haproxy.cfg <<END
global
  maxconn 100
$(documented haproxy)
frontend front
  bind $(address 7)
  default_backend lockd
END
  start nginx nginx -e stderr -p "$directory" -c nginx.conf
  start haproxy haproxy -db -f haproxy.cfg
  eventually 60 web "${proxies[nginx]}/ready" && eventually 60 web "${proxies[haproxy]}/ready"
}

# PROXY
leaves_the_queue() {
  web -X POST "$direct/v1/locks/$1?lease=10m" || return
  start leaver curl -d '{"wait": "10m"}' "${proxies[$1]}/v1/locks/$1"
  eventually 60 has_waiters "$1" 1 && crash leaver && eventually 20 has_waiters "$1" 0
}

check_long_waits() {
  local proxy client path="/v1/locks/held?wait=${wait_seconds}s" waits=()
  web -X POST "$direct/v1/locks/held?lease=2h" >/dev/null
  start direct "${node_client[@]}" direct "$direct$path"
  waits+=($!)
  for proxy in "${!proxies[@]}"; do
    start "$proxy-go" ./wait "${proxies[$proxy]}$path"
    waits+=($!)
    for client in undici fetch; do
      start "$proxy-$client" "${node_client[@]}" $client "${proxies[$proxy]}$path"
      waits+=($!)
    done
  done
  wait "${waits[@]}"
  check "undici waits $wait_seconds s without a proxy" matches '^409 ' direct.log
  for proxy in "${!proxies[@]}"; do
    check "Go waits $wait_seconds s behind $proxy" matches '^409 after 0 interim' "$proxy-go.log"
    for client in undici fetch; do
      check "$client waits $wait_seconds s behind $proxy" matches '^409 ' "$proxy-$client.log"
    done
  done
}

# SERVER: restarts it, and appends the longest time between two grants to `delays`.
restart_under_load() {
  local first
  first=$(wc -l <contend.log)
  stop "server$1" && start_server "$1" && await_health &&
    eventually 90 has_lines $(($(wc -l <contend.log) + 24)) '' contend.log &&
    tail -n +$((first + 1)) contend.log | sort -n | tail -n 1 >>delays
}
check_rolling_restart() {
  local server
  start contend "${node_client[@]}" contend "${proxies[nginx]}/v1/locks/contended"
  check 'six clients contend for a lock behind nginx' eventually 60 has_lines 24 '^[0-9]' contend.log || return
  for server in 0 1 2 0 1 2; do check "server $server restarts" restart_under_load $server || return; done
  crash contend
  check "the median restart delays the lock by less than a second (ms: $(paste -sd' ' delays))" \
    awk -v ms="$(median <delays)" 'BEGIN { exit ms >= 1000 }'
}

# The remaining server has no majority, so each stream ends, and so do the next two.
check_event_sources() {
  local route
  local -A routes=([lockd]=$direct [nginx]=${proxies[nginx]} [haproxy]=${proxies[haproxy]})
  for route in "${!routes[@]}"; do
    start "$route-events" "${node_client[@]}" events "${routes[$route]}/v1/changes?name=watched"
    check "an EventSource connects to $route" eventually 60 matches ^reset "$route-events.log"
  done
  check 'two servers stop' stop server1 server2
  for route in "${!routes[@]}"; do
    check "it keeps reconnecting to $route" eventually 60 has_lines 3 ^reconnecting "$route-events.log"
  done
  check 'the last server stops' stop server0
  for route in "${!proxies[@]}"; do
    check "$route does not end an EventSource itself" is_event_stream "${proxies[$route]}/v1/changes"
  done
  for route in 0 1 2; do start_server $route; done
  check 'the servers return' await_health
  web -X POST "$direct/v1/locks/watched?note=after-the-outage" >/dev/null
  for route in "${!routes[@]}"; do
    check "it gets a change from $route" eventually 30 matches 'after-the-outage\|granted' "$route-events.log"
  done
}

check 'the Go client compiles' go build -o wait "$root/tests/clients/wait.go" || exit 1
check 'openssl issues certificates' issue_certificates || exit 1
for server in 0 1 2; do start_server $server; done
check 'the servers are healthy' await_health || exit 1
check 'access rules are added' add_rules || exit 1
check 'both proxies forward requests' start_proxies || exit 1
for proxy in "${!proxies[@]}"; do check "a client that leaves $proxy leaves the queue" leaves_the_queue "$proxy"; done
check_long_waits
check_rolling_restart
check_event_sources
[ $failures = 0 ] || die 1 "$failures checks failed"
