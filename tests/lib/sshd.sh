# A real sshd for a script that runs as root in its own mount and network namespaces. It needs cluster.sh.

# start_sshd: afterwards `ssh HOST COMMAND` runs the command in this directory, with this PATH and LOCKD_ENDPOINTS.
start_sshd() {
  local key
  mount -t tmpfs none /run
  mkdir /run/sshd /run/lock bin
  # sshd needs its own user, which only the installation of its package would create.
  { cat /etc/passwd; getent passwd sshd >/dev/null || echo 'sshd:x:65533:65534::/run/sshd:/usr/sbin/nologin'; } >passwd
  mount --bind passwd /etc/passwd
  for key in host user; do ssh-keygen -q -t ed25519 -N '' -f $key; done
  start sshd "$(command -v sshd)" -D -e -f /dev/null -o ListenAddress=127.0.0.1:22 -o "HostKey=$PWD/host" \
    -o PidFile=none -o "AuthorizedKeysFile=$PWD/user.pub" -o StrictModes=no -o UsePAM=no -o "ForceCommand=$PWD/login"
  printf '#!/bin/bash\ncd %q\nPATH=%q LOCKD_ENDPOINTS=%q exec sh -c "exec $SSH_ORIGINAL_COMMAND"\n' \
    "$PWD" "$PATH" "$LOCKD_ENDPOINTS" >login
  printf '#!/bin/sh\nexec %s -F %s/config "$@"\n' "$(command -v ssh)" "$PWD" >bin/ssh
  printf '%s\n' 'HostName 127.0.0.1' "IdentityFile $PWD/user" 'UserKnownHostsFile /dev/null' \
    'StrictHostKeyChecking no' 'BatchMode yes' 'LogLevel error' >config
  chmod +x login bin/ssh
  PATH=$PWD/bin:$PATH
  eventually 20 ssh HOST true
}
