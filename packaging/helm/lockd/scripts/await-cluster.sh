# Waits until a server has a store. That needs neither a majority nor a permission.
set -eu
until lockctl health --output json --timeout 3s | grep '"reachable":true' | grep -qv '"role":"waiting"'; do
  sleep 1
done
