#!/bin/sh
# Deploys three times under a lock. It has a bug: it also deploys if `acquire` has failed.
for round in 1 2 3; do
  lockctl acquire --while-pid $$ -w 4s deploy
  sleep 1 # the deployment
  lockctl release deploy
done
exit 0
