#include "cli/lockctl/cert/cert.hpp"

#include "cli/lockctl/cert/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kCertHelp = R"(
To set up a cluster, use `lockctl cluster`. These subcommands are for single certificates, as with
your own CA or in Kubernetes. They generate each private key locally and sign its X.509 certificate
directly, so no CSR is needed. Each prints the commands to run next. Servers and clients trust every
certificate that the CA signs, so keep ca.key on this machine; ca.crt is public. Files go to the
current directory or to --dir. Private keys are readable only by their owner.

Examples:
  # Create a CA: ca.crt and ca.key
  lockctl cert ca

  # Issue a certificate and key for each server
  lockctl cert server 10.0.0.1 10.0.0.2 10.0.0.3

  # Issue your own client certificate and install it for lockctl
  lockctl cert client alice --install

  # List the certificates with their subjects and expiry dates
  lockctl cert show

  # Renew them for another year, with the same keys
  lockctl cert renew

JSON output:
  One object per certificate: file, key, use (authority, server, client or other), name, names (a
  server's SANs), issuer, not_before, not_after, left_ms, serial, sha256.

Exit codes:
  0    Success
  1    `cert show` found an unusable certificate or key
  2    Usage error
  125  Failed)";

}  // namespace

Verb cert_verb() {
  return {.name = "cert",
          .about = "Create a CA and issue TLS certificates for servers and clients",
          .help = kCertHelp,
          .below = {cert_ca_verb(), cert_server_verb(), cert_client_verb(), cert_renew_verb(),
                    cert_revoke_verb(), cert_show_verb()}};
}

}  // namespace lockctl
