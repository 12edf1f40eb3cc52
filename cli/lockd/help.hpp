// What `lockd --help` says around its list of flags.
#pragma once

namespace lockd {

inline constexpr const char* kHelpAbout = "Run one server of a replicated lock service";

inline constexpr const char* kHelpFooter =
    R"(Start every server with the same --members list, and repeat that command line on every restart. A
new cluster starts once all listed servers run. Clients connect with lockctl.

A flag overrides its environment variable, which overrides the configuration file. The keys of the
file are the long flags without the dashes, as in listen = "127.0.0.1:7101". A DURATION is a number
and a unit (ms, s, m, h, d), and a SIZE a number and a unit (B, KiB, MiB, GiB). A number without a
unit means seconds or bytes.

A server that has lost its data directory has lost its votes and must not reuse its id. With
--members it rejoins under a new id by itself, or waits and logs why.

To turn on TLS in a running cluster, restart each server with --cert, --key, --ca and --insecure,
then restart each again without --insecure.

Examples:
  # Start a cluster of three servers on one machine, and run a command under a lock
  members=127.0.0.1:7101,127.0.0.1:7102,127.0.0.1:7103
  lockd --data one   --listen 127.0.0.1:7101 --members $members &
  lockd --data two   --listen 127.0.0.1:7102 --members $members &
  lockd --data three --listen 127.0.0.1:7103 --members $members &
  lockctl --endpoints $members run build -- make

  # Restart a server
  lockd --data one

  # Add a server; it becomes a voter once it has caught up
  lockd --data four --listen 127.0.0.1:7104 --join $members &
  lockctl --endpoints $members members

  # Replace server 2, whose machine is lost, with a new server 5
  lockd --data five --listen 127.0.0.1:7105 --join $members &
  lockctl --endpoints $members members replace 2 5

  # Read the settings from a file
  lockd --config /etc/lockd/lockd.toml

  # Require TLS, and also serve local users on a Unix socket
  lockd --data one --cert one.crt --key one.key --ca ca.crt --socket /run/lockd.sock

Signals:
  TERM, INT  Stop. A leader first transfers leadership, for at most two election timeouts.
             A second signal skips that wait.
  HUP        Reload the configuration file. The log shows which changes require a restart.

Exit codes:
  0   Stopped by TERM or INT, or removed from the cluster
  64  Usage error
  65  The database is corrupt
  69  Cannot listen on an address, or no reply from the cluster to join
  71  Out of memory or threads
  74  I/O error, or another server is using the data directory
  78  The data directory has no database or belongs to another or a removed server, the cluster
      refused the join, or a certificate, key or CA is unusable
)";

}  // namespace lockd
