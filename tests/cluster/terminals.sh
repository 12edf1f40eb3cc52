#!/usr/bin/env bash
# Compares how a command behaves in a terminal alone, under `lockctl run`, under flock and under timeout --foreground.
# Each row is one arrangement, and keys are typed into a private tmux. Exits with 1 if lockctl changes the behavior.
set -u
for program in tmux flock timeout ssh-keygen lockctl; do
  command -v "$program" >/dev/null || { echo "$0: $program is not installed" >&2; exit 77; }
done
dir=$(mktemp -d)
socket=terminals-$$
cluster=$(cd "$dir" && lockctl -q dev up --servers 3 | tail -1)
finish() {
  tmux -L "$socket" kill-server 2>/dev/null
  (cd "$dir" && lockctl -q dev down)
  rm -rf "$dir"
}
trap finish EXIT
trap 'exit 130' INT
ssh-keygen -q -t ed25519 -N secret -f "$dir/key" </dev/null

type_keys() { tmux -L "$socket" send-keys -t t "$@"; }
type_line() { type_keys -l "$1"; type_keys Enter; }
# Polls for at most ten seconds.
wait_until() {
  local try
  for ((try = 0; try < 200; try++)); do
    "$@" 2>/dev/null && return 0
    sleep 0.05
  done
  return 1
}
begin() {
  rm -f "$dir"/{pid,out,code,next,rounds,script}
  tmux -L "$socket" -f /dev/null new-session -d -s t -x 150 -y 40 \
    "cd $dir && exec env -i PATH=\"$PATH\" TERM=dumb HISTFILE= INPUTRC=/dev/null LOCKD_ENDPOINTS=$cluster \
     bash --norc --noprofile -i"
}
end() { tmux -L "$socket" kill-server 2>/dev/null; }
started() { wait_until test -s "$dir/pid"; }
gone() { ! kill -0 "$(cat "$dir/pid")"; }
stopped() { [ "$(ps -o stat= -p "$(cat "$dir/pid")" | cut -c1)" = T ]; }
# The shell responds only after it has regained the terminal.
code() {
  type_line 'echo $? >code'
  wait_until test -s "$dir/code" && cat "$dir/code" || echo 'no prompt'
}
output() { wait_until test -s "$dir/out" && tr -d '\n' <"$dir/out" || echo 'nothing'; }

asks='echo $$ >pid; read a; echo "got $a"'
sleeps='echo $$ >pid; exec sleep 60'

alone() { type_line "$1 sh -c '$asks >out'"; started; type_line hello; output; }
in_a_pipeline() { type_line "$1 sh -c '$asks' | cat >out"; started; type_line hello; output; }
in_a_script() {
  printf '%s\n' "$1 sh -c '$asks >out'" >"$dir/script"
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
  wait_until sh -c "tmux -L $socket capture-pane -p -t t | grep -q 'passphrase'"; type_line secret
  output | cut -c1-11
}
sudo_asks_for_a_password() {
  command -v sudo >/dev/null || { echo 'not tested'; return; }
  type_line "chmod 777 . && exec setpriv --reuid 65534 --regid 65534 --clear-groups env LOCKD_ENDPOINTS=$cluster bash --norc"
  type_line "$1 sh -c 'echo \$\$ >pid; sudo -k true'"; started
  wait_until sh -c "tmux -L $socket capture-pane -p -t t | grep -q 'password for'" && echo asks || echo silent
  type_keys C-c
}
ctrl_c() { type_line "$1 sh -c '$sleeps'"; started; type_keys C-c; code; }
ctrl_backslash() { type_line "$1 sh -c '$sleeps'"; started; type_keys 'C-\'; code; }
ctrl_c_in_a_script() {
  printf '%s\n' "$1 sh -c '$sleeps'" 'echo went on >next' >"$dir/script"
  type_line 'bash script'; started; type_keys C-c; code >/dev/null
  [ -e "$dir/next" ] && echo 'next line runs' || echo 'script ends'
}
ctrl_c_in_a_loop() {
  type_line "for i in 1 2 3; do $1 sh -c 'echo \$\$ >pid; echo >>rounds; exec sleep 60'; done"; started
  type_keys C-c; code >/dev/null
  echo "$(wc -l <"$dir/rounds") round"
}
ctrl_z_and_fg() {
  type_line "$1 sh -c '$asks >out'"; started; type_keys C-z; wait_until stopped || echo -n 'not stopped, '
  type_line fg; type_line hello; output
}
ctrl_z_in_a_script() {
  printf '%s\n' "$1 sh -c '$sleeps'" >"$dir/script"
  type_line 'bash script'; started; type_keys C-z
  [ "$(code)" = 148 ] && echo 'prompt back' || echo 'no prompt'
}
terminal_closed() {
  type_line "$1 sh -c '$sleeps'"; started; tmux -L "$socket" kill-server
  wait_until gone && echo 'command ends' || { echo 'command lives'; kill "$(cat "$dir/pid")"; }
}

rows=(alone in_a_pipeline in_a_script in_the_background_then_fg read_without_echo ssh_asks_for_a_passphrase
  sudo_asks_for_a_password ctrl_c 'ctrl_backslash' ctrl_c_in_a_script ctrl_c_in_a_loop ctrl_z_and_fg
  ctrl_z_in_a_script terminal_closed)
touch "$dir/lock"
chmod 666 "$dir/lock"
wrappers=('' 'lockctl run deploy --' "flock $dir/lock" 'timeout --foreground 50')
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
    [[ $wrapper == lockctl* && $result != "$first" ]] && differs=1
    line+=" $result |"
  done
  echo "$line"
done
exit $differs
