#!/usr/bin/env bash
# Runs Terraform, OpenTofu, nginx, HAProxy, Prometheus and curl against three servers with TLS and access rules, on
# loopback. cfssl issues the certificates of the CA and the servers, and openssl those of the clients.
#
#   tests/clients/run.sh [DIR]    with DIR, also writes the requests that Terraform and OpenTofu sent there
set -uo pipefail
test_name=clients
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"

require clients lockd lockctl terraform tofu nginx haproxy prometheus cfssl cfssljson openssl curl jq
recordings=${1:+$(readlink -f "$1")}
set_up
cd "$directory" || exit 1
failures=0 poll_interval=0.2
unset "${!TF_@}"
: >terraformrc
export HOME=$directory no_proxy='*' NO_PROXY='*'
export CHECKPOINT_DISABLE=1 TF_CLI_CONFIG_FILE=$directory/terraformrc TF_INPUT=0 TF_CLI_ARGS=-no-color

# WHAT COMMAND…: the command must succeed.
check() {
  if "${@:2}" >out 2>&1; then echo "ok      $1"; return; fi
  echo "FAILED  $1"
  sed 's/^/        /' out
  failures=$((failures + 1))
  return 1
}
prints() { local text code=0; text=$("${@:2}" 2>&1) || code=$?; echo "$text"; [[ $code = 0 && $text == *"$1"* ]]; }
fails_with() {
  local text code=0
  text=$("${@:2}" 2>&1) || code=$?
  echo "$text"
  [[ $code != 0 && -n $1 ]] && grep -qwF -- "$1" <<<"$text"
}
web() { curl -sS -m 100 --cacert ca.pem "$@"; }
status() { web -o /dev/null -w '%{http_code}' "$@"; }
admin() { lockctl --ca ca.pem --cert alice.crt --key alice.key "$@"; }

choose_ports
export LOCKD_ENDPOINTS=$(address 0 1 2)
http=("$(address 3)" "$(address 4)" "$(address 5)")
nginx=$(address 6) haproxy=$(address 7) states=$(address 8) prometheus=$(address 9) recorder=$(address 10)

issue_certificates() {
  local key='"key": {"algo": "ecdsa", "size": 256}' name
  echo '{"signing": {"default": {"expiry": "24h", "usages": ["signing", "server auth"]}}}' >cfssl.json
  cfssl gencert -initca - <<<"{\"CN\": \"lock servers\", $key}" | cfssljson -bare ca || return
  cfssl gencert -ca ca.pem -ca-key ca-key.pem -config cfssl.json - \
    <<<"{\"CN\": \"127.0.0.1\", \"hosts\": [\"127.0.0.1\", \"lock1.example\"], $key}" | cfssljson -bare server || return
  for name in alice ci operator other prometheus; do
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout $name.key -out $name.crt -days 1 \
      -subj /CN=$name -CA ca.pem -CAkey ca-key.pem -addext extendedKeyUsage=clientAuth \
      -addext basicConstraints=critical,CA:FALSE || return
  done
}

add_rules() {
  admin access allow alice to administer && admin access allow ci to lock states/ jobs/ &&
    admin access allow ci to write kv:jobs/ &&
    admin access allow other to lock states/ && admin access allow operator to break states/ &&
    admin access allow prometheus to see public/ && admin access key ci >ci.access-key
}

start_cluster() {
  local i
  check 'cfssl and openssl issue certificates' issue_certificates || exit 1
  for i in 0 1 2; do
    start_lockd $i lockd --members "$LOCKD_ENDPOINTS" --http "${http[i]}" \
      --http-public-url "https://$nginx/lockd" --cert server.pem --key server-key.pem --ca ca.pem
  done
  for i in 0 1 2; do
    check "server $i is ready" eventually 60 prints 200 status "https://${http[i]}/ready" || exit 1
  done
  check 'access rules are added' add_rules || exit 1
  bearer="Authorization: Bearer $(cat ci.access-key)"
}

# nginx keeps its default timeouts and buffering, and also stores the states. HAProxy has Debian's timeouts.
start_proxies() {
  mkdir store
  cat >nginx.conf <<END
daemon off; master_process off; pid nginx.pid;
events {}
http {
  access_log off;
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; scgi_temp_path tmp; uwsgi_temp_path tmp;
  ssl_certificate server.pem; ssl_certificate_key server-key.pem; ssl_protocols TLSv1.3; proxy_ssl_protocols TLSv1.3;
  proxy_ssl_verify on; proxy_ssl_trusted_certificate ca.pem; proxy_ssl_name lock1.example;
  log_format lock escape=none '\$request_method\t\$http_transfer_encoding\t\$request_body';
  server { listen $nginx ssl; location /lockd/ { proxy_pass https://${http[0]}; } }
  server { listen $states; root store; dav_methods PUT DELETE; }
  server { listen $recorder; access_log requests lock; location / { proxy_pass https://${http[0]}; } }
}
END
  cat >haproxy.cfg <<END
defaults
  mode http
  timeout connect 5000
  timeout client 50000
  timeout server 50000
listen lockd
  bind $haproxy
  option httpchk GET /ready
$(for i in 0 1 2; do echo "  server s$i ${http[i]} ssl ca-file ca.pem check"; done)
END
  start nginx nginx -e stderr -p "$directory" -c nginx.conf
  start haproxy haproxy -db -f haproxy.cfg
  for proxy in "${!proxies[@]}"; do
    check "$proxy forwards a request under the prefix" eventually 60 prints 200 status "${proxies[$proxy]}/ready" ||
      exit 1
  done
}

# These requests outlast both proxies' timeouts while the other checks run.
begin_long_requests() {
  local proxy url
  for proxy in "${!proxies[@]}"; do
    url=${proxies[$proxy]}
    start "$proxy-events" curl -sSN --cacert ca.pem -H "$bearer" "$url/v1/changes?name=jobs/$proxy-late"
    check "$proxy passes an event at once" eventually 60 grep 'event: reset' "$proxy-events.log"
    web -H "$bearer" -d '{"lease": "10m"}' "$url/v1/locks/jobs/$proxy-held" >/dev/null
    web -H "$bearer" -d '{"lease": "65s"}' "$url/v1/locks/jobs/$proxy-freed" >/dev/null
    start "$proxy-held" web -w ' %{http_code}' -H "$bearer" -d '{"wait": "65s"}' "$url/v1/locks/jobs/$proxy-held"
    waits+=($!)
    start "$proxy-freed" web -w ' %{http_code}' -H "$bearer" -d '{"wait": "90s"}' "$url/v1/locks/jobs/$proxy-freed"
    waits+=($!)
  done
}

has_grant() { sed -n 's/^data: *//p' "$1" | json_is 'any(.what == "granted")'; }
check_long_requests() {
  local proxy
  wait "${waits[@]}"
  for proxy in "${!proxies[@]}"; do
    check "$proxy passes 409 after a wait of 65 s" prints ' 409' cat "$proxy-held.log"
    check "$proxy passes a grant after a wait of 65 s" prints ' 200' cat "$proxy-freed.log"
    web -H "$bearer" -X POST "${proxies[$proxy]}/v1/locks/jobs/$proxy-late" >/dev/null
    check "$proxy keeps an idle event stream open" eventually 60 has_grant "$proxy-events.log"
  done
}

check_curl() {
  local url=https://${http[1]} proxy key
  for proxy in "${!proxies[@]}"; do
    for key in "jobs/$proxy//a" "jobs/$proxy/./b" "jobs/$proxy/c/../d"; do
      web --path-as-is -X PUT -H "$bearer" -d '{"value": "kept"}' "${proxies[$proxy]}/v1/keys/$key" >/dev/null
      check "$proxy passes the key $key unchanged" prints kept admin kv get "$key"
    done
  done
  check 'curl without credentials is refused' prints 401 status -X POST "$url/v1/locks/jobs/a"
  check 'curl sends a chunked body' prints 200 status --cert ci.crt --key ci.key -H 'Transfer-Encoding: chunked' \
    -d '{"lease": "5s"}' "$url/v1/locks/jobs/a"
  check 'the public origin is accepted' prints 200 status -H "Origin: https://$nginx" "${proxies[nginx]}/health"
  check 'another origin is refused' prints 403 status -H 'Origin: https://other.example' "${proxies[nginx]}/health"
}

start_prometheus() {
  cat >prometheus.yml <<END
scrape_configs:
  - job_name: lockd
    scrape_interval: 2s
    scheme: https
    tls_config: {ca_file: ca.pem, cert_file: prometheus.crt, key_file: prometheus.key}
    static_configs: [{targets: ["${http[0]}", "${http[1]}", "${http[2]}"]}]
END
  start prometheus prometheus --config.file prometheus.yml --storage.tsdb.path tsdb --web.listen-address "$prometheus"
}
servers_up() { web "http://$prometheus/api/v1/query?query=sum(up)" | json_is '.[0].data.result[0].value[1] == "3"'; }

# ACCOUNT ARGUMENT…: runs $tool in its directory with the account's certificate.
tf() {
  TF_HTTP_CLIENT_CA_CERTIFICATE_PEM=$(cat ca.pem) TF_HTTP_CLIENT_CERTIFICATE_PEM=$(cat "$1.crt") \
    TF_HTTP_CLIENT_PRIVATE_KEY_PEM=$(cat "$1.key") "$tool" -chdir="$tool" "${@:2}"
}
# LOCK_URL
write_backend() {
  cat >"$tool/backend.tf" <<END
terraform {
  backend "http" {
    address        = "http://$states/$tool"
    update_method  = "PUT"
    lock_address   = "$1/v1/terraform/states/$tool"
    unlock_address = "$1/v1/terraform/states/$tool"
  }
}
END
}
# Prints the id of the lock, and fails if the state is not locked.
lock_id() { lock_state | jq -ser '.[0].holder.note | strings | split(" ")[-1]'; }
lock_state() { web -H "$bearer" "https://${http[2]}/v1/locks/states/$tool"; }
is_unlocked() { lock_state | json_is '.[0].holder_count == 0'; }
# Starts an apply that keeps the lock until the file `gate` is removed.
begin_apply() {
  rm -f "$tool/pid"
  : >"$tool/gate"
  start "$tool-apply" tf ci apply -auto-approve -replace terraform_data.step
  apply=$!
  eventually 60 test -s "$tool/pid"
}
kill_apply() { begin_apply && kill -KILL "$(cat "$tool/pid")" && rm "$tool/gate" && ! wait "$apply" && id=$(lock_id); }
finish_both_applies() {
  TF_LOG=debug start "$tool-second" tf other apply -auto-approve -lock-timeout 60s
  local second=$!
  eventually 60 grep " LOCK https" "$tool-second.log" && rm "$tool/gate" && wait "$apply" && wait "$second"
}

# TOOL
check_backend() {
  local tool=$1 apply id
  mkdir "$tool"
  # terraform_data is built in, so nothing is downloaded.
  cat >"$tool/main.tf" <<'END'
resource "terraform_data" "step" {
  provisioner "local-exec" { command = "echo $PPID >pid; while [ -e gate ]; do sleep 0.1; done" }
}
END
  check "$tool creates a local state" tf ci apply -auto-approve
  write_backend "https://${http[0]}"
  check "$tool init -migrate-state" tf ci init -migrate-state -force-copy || return
  check "$tool has stored the state" grep terraform_data "store/$tool"
  check "$tool apply locks the state" begin_apply
  check "$tool refuses a second apply, and shows the lock's id" fails_with "$(lock_id)" tf other apply -auto-approve
  check "$tool runs a second apply with -lock-timeout after the first" finish_both_applies
  check "$tool has unlocked the state" is_unlocked
  check "$tool leaves the state locked when it is killed" kill_apply
  check "$tool force-unlock without the break permission fails" fails_with 403 tf other force-unlock -force "$id"
  check "$tool has left the lock" lock_id
  check "$tool force-unlock with the break permission" tf operator force-unlock -force "$id"
  check "$tool has ended the lock" is_unlocked
  [ -z "$recordings" ] || record
}

# Writes the method, transfer coding and body of each request. The host name and user become those of an example.
record() {
  local -x TF_HTTP_USERNAME=any TF_HTTP_PASSWORD
  TF_HTTP_PASSWORD=$(admin access key alice)
  : >requests
  rm -r "$tool/.terraform" "store/$tool"
  mv "$tool/terraform.tfstate.backup" "$tool/terraform.tfstate"
  write_backend "http://$recorder"
  check "$tool migrates a state through nginx with an access key" tf ci init -migrate-state -force-copy
  kill_apply 2>/dev/null
  check "$tool force-unlock through nginx" tf ci force-unlock -force "$id"
  sed 's/"Who": *"[^"]\+"/"Who":"ann@laptop"/' requests >"$recordings/$tool.tsv"
}

declare -A proxies=([nginx]=https://$nginx/lockd [haproxy]=http://$haproxy/lockd)
waits=()
start_cluster
start_proxies
start_prometheus
begin_long_requests
check_curl
check_backend terraform
check_backend tofu
check 'Prometheus scrapes all three servers' eventually 60 servers_up
check_long_requests
[ $failures = 0 ] || die 1 "$failures checks failed"
