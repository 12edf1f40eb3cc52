#!/usr/bin/env bash
# Compares how a command behaves in a terminal alone, under `lockctl run`, under flock and under timeout --foreground.
# Each row is one arrangement, and keys are typed into a private tmux. Exits with 1 if lockctl changes the behavior,
# or if an arrangement does not work without a wrapper.
set -u
. "$(dirname "$(readlink -f "$0")")/../lib/cluster.sh"
require terminals tmux flock timeout ssh-keygen ps lockd lockctl
set_up
terminal() { tmux -S "$directory/tmux" "$@"; }
before_clean_up() { terminal kill-server 2>/dev/null; }
cluster=$(cd "$directory" && lockctl -q dev up --dir . --servers 3) || exit 1
ssh-keygen -q -t ed25519 -N secret -f "$directory/key" </dev/null || exit 1

type_keys() { terminal send-keys -t t "$@"; }
type_line() { type_keys -l "$1"; type_keys Enter; }
# A timeout is a result here, which the caller reports.
wait_until() { eventually 10 "$@" 2>/dev/null; }
shows() { terminal capture-pane -p -t t | grep "$1"; }
begin() {
  rm -f "$directory"/{pid,out,code,next,rounds,script}
  terminal -f /dev/null new-session -d -s t -x 150 -y 40 \
    "cd $directory && exec env -i PATH=\"$PATH\" TERM=dumb HISTFILE= INPUTRC=/dev/null LOCKD_ENDPOINTS=$cluster \
     LOCKCTL_CONFIG=none bash --norc --noprofile -i"
}
is_closed() { ! terminal has-session; }
end() { terminal kill-server 2>/dev/null; wait_until is_closed; }
started() { wait_until test -s "$directory/pid" || echo 'not started, '; }
gone() { ! kill -0 "$(cat "$directory/pid")"; }
stopped() { [ "$(ps -o stat= -p "$(cat "$directory/pid")" | cut -c1)" = T ]; }
# The shell responds only after it has regained the terminal.
code() {
  type_line 'echo $? >code'
  wait_until test -s "$directory/code" && cat "$directory/code" || echo 'no prompt'
}
output() { wait_until test -s "$directory/out" && tr -d '\n' <"$directory/out" || echo 'nothing'; }

asks='echo $$ >pid; read a; echo "got $a"'
sleeps='echo $$ >pid; exec sleep 60'

alone() { type_line "$1 sh -c '$asks >out'"; started; type_line hello; output; }
in_a_pipeline() { type_line "$1 sh -c '$asks' | cat >out"; started; type_line hello; output; }
in_a_script() {
  printf '%s\n' "$1 sh -c '$asks >out'" >"$directory/script"
  type_line 'bash script'; started; type_line hello; output
}
in_the_background_then_fg() {
  type_line "$1 sh -c '$asks >out' &"; started; wait_until stopped
  type_line fg; type_line hello; output
}
read_without_echo() {
  type_line "$1 bash -c 'echo \$\$ >pid; read -s a; echo \"got \$a\" >out'"; started; type_line hello
  output; echo ", $(code | sed 's/^0$/prompt back/')"
}
ssh_asks_for_a_passphrase() {
  type_line "$1 sh -c 'echo \$\$ >pid; ssh-keygen -y -f key >out'"; started
  wait_until shows 'passphrase'; type_line secret
  output | cut -c1-11
}
sudo_asks_for_a_password() {
  command -v sudo >/dev/null && [ "$(id -u)" = 0 ] || { echo 'not tested'; return; }
  type_line "chmod 777 . && exec setpriv --reuid 65534 --regid 65534 --clear-groups bash --norc"
  type_line "$1 sh -c 'echo \$\$ >pid; sudo -k true'"; started
  wait_until shows 'password for' && echo asks || echo silent
  type_keys C-c
}
ctrl_c() { type_line "$1 sh -c '$sleeps'"; started; type_keys C-c; code; }
ctrl_backslash() { type_line "$1 sh -c '$sleeps'"; started; type_keys 'C-\'; code; }
ctrl_c_in_a_script() {
  printf '%s\n' "$1 sh -c '$sleeps'" 'echo went on >next' >"$directory/script"
  type_line 'bash script'; started; type_keys C-c; code >/dev/null
  [ -e "$directory/next" ] && echo 'next line runs' || echo 'script ends'
}
ctrl_c_in_a_loop() {
  type_line "for i in 1 2 3; do $1 sh -c 'echo \$\$ >pid; echo >>rounds; exec sleep 60'; done"; started
  type_keys C-c; code >/dev/null
  echo "$(wc -l <"$directory/rounds") round"
}
ctrl_z_and_fg() {
  type_line "$1 sh -c '$asks >out'"; started; type_keys C-z; wait_until stopped || echo -n 'not stopped, '
  type_line fg; type_line hello; output
}
ctrl_z_in_a_script() {
  printf '%s\n' "$1 sh -c '$sleeps'" >"$directory/script"
  type_line 'bash script'; started; type_keys C-z
  [ "$(code)" = 148 ] && echo 'prompt back' || echo 'no prompt'
}
terminal_closed() {
  type_line "$1 sh -c '$sleeps'"; started; terminal kill-server
  wait_until gone && echo 'command ends' || { echo 'command lives'; kill "$(cat "$directory/pid")"; }
}

rows=(alone in_a_pipeline in_a_script in_the_background_then_fg read_without_echo ssh_asks_for_a_passphrase
  sudo_asks_for_a_password ctrl_c 'ctrl_backslash' ctrl_c_in_a_script ctrl_c_in_a_loop ctrl_z_and_fg
  ctrl_z_in_a_script terminal_closed)
touch "$directory/lock"
chmod 666 "$directory/lock"
wrappers=('' 'lockctl run deploy --' "flock $directory/lock" 'timeout --foreground 50')
differs=0
echo '| | directly | `lockctl run` | `flock` | `timeout --foreground` |'
echo '|---|---|---|---|---|'
for row in "${rows[@]}"; do
  line="| ${row//_/ } |" first=
  for wrapper in "${wrappers[@]}"; do
    begin
    result=$("$row" "$wrapper" | tr -d '\n')
    end
    [ -z "$wrapper" ] && first=$result
    [[ $first =~ ^$|nothing|no\ prompt|not\ started|not\ stopped|silent ]] && differs=1
    [[ $wrapper == lockctl* && $result != "$first" ]] && differs=1
    line+=" $result |"
  done
  echo "$line"
done
exit $differs
