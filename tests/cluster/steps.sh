#!/usr/bin/env bash
# Acquires a lock in one step and works in the next, in the ways that people write that, and runs the recipes of
# docs/scripts.md for several steps. The work holds a lock of the kernel, which a rival with the cluster's lock tests.
#
#   tests/cluster/steps.sh
#
# Exit status: 0 no overlap, 1 an overlap or a failed step, 69 a program is missing, 77 not root or no control groups.
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
. "$root/tests/lib/sshd.sh"
manager=/lib/systemd/systemd

require holders lockd lockctl ansible-playbook flock git make python3 script ssh sshd systemctl $manager
if [ "${1:-}" != inside ]; then
  [ "$(id -u)" = 0 ] || die 77 "skipped: sshd and systemd need root"
  require_namespaces --net ip link set lo up
  # The units must not share a control group with this machine's services.
  export STEPS_GROUP
  STEPS_GROUP=$(findmnt -nft cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/lockd-steps.$$
  mkdir "$STEPS_GROUP" || die 77 "skipped: cannot create a control group"
  before_clean_up() { eventually 10 find "$STEPS_GROUP" -depth -type d -delete; }
  rerun_isolated 400
fi
set_up "$2"
cd "$directory"
ip link set lo up
export LOCKD_ENDPOINTS XDG_RUNTIME_DIR=$PWD/runtime HOME=$PWD LC_ALL=C.UTF-8
LOCKD_ENDPOINTS=$(lockctl -q dev up --dir . --servers 1)
PATH=$PWD/app:$PATH
start_sshd
mkdir -p /run/systemd/system runtime "$XDG_CONFIG_HOME/systemd/user" app
cp "$(type -P lockctl)" app

# add_unit NAME: reads a unit, whose programs are in ./app.
add_unit() {
  { printf '[Unit]\nDefaultDependencies=no\n'; sed -E "s#(=-?)(lockctl|/opt/app/)#\1$PWD/app/\2#; s#//opt/app##"
    echo "WorkingDirectory=$PWD"; } >"$XDG_CONFIG_HOME/systemd/user/$1.service"
}
printf '[Unit]\nDefaultDependencies=no\n' >"$XDG_CONFIG_HOME/systemd/user/idle.target"
start systemd sh -c 'echo 0 >"$0/cgroup.procs" && exec unshare --cgroup --mount sh -c "umount -R /sys/fs/cgroup &&
  mount -t cgroup2 none /sys/fs/cgroup && exec $1 --user --unit=idle.target"' "$STEPS_GROUP" $manager
eventually 20 systemctl --user is-active idle.target

# The work lasts longer than the lease that any step could have got by default.
printf '#!/bin/sh\nexec flock "$1.busy" sh -c "touch $1.began; sleep ${2:-66}"\n' >app/work.sh
printf '#!/bin/sh\nset -e\nlockctl acquire "$1"\n' >app/lock.sh
chmod +x app/*.sh
ansible() { ansible-playbook -i here, -c local -e ansible_python_interpreter=/usr/bin/python3 "$@"; }
recipe() { sed -n "/^# $1\$/,/^\`\`\`/p" "$root/docs/scripts.md" | sed '$d' | grep .; }

# Each form acquires the lock $1 and then works.
form_helper() { lock.sh "$1" && work.sh "$1"; }
form_substitution() { local token; token=$(lock.sh "$1") && [ -n "$token" ] && work.sh "$1"; }
form_terminal() { printf 'T=$(lock.sh %s)\nwork.sh %s\nexit\n' "$1" "$1" | script -qec 'bash --norc -i' /dev/null; }
# These two start their steps as the runners do; tests/ci has the systems' own recipes.
form_github() { bash --noprofile --norc -eo pipefail app/lock.sh "$1" && bash -e app/work.sh "$1"; }
form_jenkins() { nohup sh -c "sh -xe app/lock.sh $1; exit" && nohup sh -c "sh -xe app/work.sh $1; exit"; }
form_ansible() {
  echo "[{hosts: all, gather_facts: false, tasks: [{shell: lockctl acquire $1}, {command: work.sh $1}]}]" >"$1.yml"
  ansible "$1.yml"
}
form_ssh() { ssh HOST lockctl acquire "$1" && ssh HOST work.sh "$1"; }
form_container() { unshare --pid --fork --mount-proc lock.sh "$1" && work.sh "$1"; }
form_make() { make -f <(printf 'lock:\n\tlockctl acquire %s\n' "$1") lock && work.sh "$1"; }
form_recipe() { make -f <(printf 'all:\n\tlockctl acquire %s || exit 1\n\twork.sh %s\n' "$1" "$1"); }
form_python() {
  python3 -c 'import subprocess, sys
for step in "cd . && lockctl acquire %s; exit", "work.sh %s": subprocess.run(step % sys.argv[1], shell=True, check=True)' "$1"
}
form_xargs() { echo "$1" | xargs lockctl acquire && work.sh "$1"; }
form_systemd() {
  printf '[Service]\nType=oneshot\nExecStartPre=/opt/app/lock.sh %s\nExecStart=/opt/app/work.sh %s\n' "$1" "$1" |
    add_unit "$1"
  systemctl --user start "$1"
}

# Each recipe acquires the lock $1, works, and frees the lock.
recipe_hooks() {
  git init -q "$1"
  { echo '#!/bin/sh'; recipe first-step.sh | sed "s/ deploy/ $1/"; } >"$1/.git/hooks/pre-commit"
  printf '#!/bin/sh\ncd .. && work.sh %s\n' "$1" >"$1/.git/hooks/post-commit"
  chmod +x "$1"/.git/hooks/p*-commit
  git -C "$1" -c user.name=test -c user.email=test@localhost commit --allow-empty -m test
}
recipe_playbook() {
  recipe deploy.yml | sed "s/ deploy\$/ $1/; s#\./deploy.sh#work.sh $1#" >"$1.yml"
  ansible -e job_id=17 "$1.yml"
}
recipe_unit() {
  recipe deploy.service | sed "s/ deploy\$/ $1/; s/migrate.sh/work.sh first 1/; s/deploy.sh/work.sh $1/" | add_unit "$1"
  systemctl --user start "$1"
}
# A unit that did not get the lock runs its ExecStopPost too.
recipe_two_units() {
  local unit
  for unit in "$1" "$1-rival"; do
    printf '[Service]\nType=oneshot\nExecStartPre=lockctl acquire -n %s\nExecStart=/opt/app/work.sh %s\n%s\n' \
      "$1" "$1" "ExecStopPost=-lockctl release $1" | add_unit "$unit"
  done
  systemctl --user start --no-block "$1"
  eventually 60 test -e "$1.began"
  ! systemctl --user start "$1-rival"
}

judge() {
  local name=$1 steps rival
  "$name" "$name" &
  steps=$!
  eventually 60 test -e "$name.began"
  lockctl -q run -w 2m "$name" -- flock -n "$name.busy" true &
  rival=$!
  wait $steps
  [[ $name = recipe_* ]] || lockctl release "$name" --token "$(lockctl status "$name" --field token)"
  wait $rival
}

systemctl --user import-environment PATH
mapfile -t names < <(compgen -A function form_; compgen -A function recipe_)
for name in "${names[@]}"; do start "$name" judge "$name" </dev/null; done
status=0
for name in "${names[@]}"; do
  if wait "${pids[$name]}"; then echo "ok      ${name/_/ }"; else echo "FAILED  ${name/_/ }" && status=1; fi
done
exit $status
