// The directory of `lockctl cluster init`: the files of `lockctl cert`, a bundle beside each certificate, and
// cluster.toml. Its clients are those that have a certificate and a key there.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/common/bundle.hpp"
#include "cli/common/file_update.hpp"
#include "cli/lockctl/setup/cluster_list.hpp"

namespace lockctl {

// The steps of `lockctl cluster rotate`.
enum class Rotation { none, start, switch_keys, finish };

// Collects the files that the directory should have. It writes nothing.
class ClusterFiles {
 public:
  // Creates a CA if the directory has none, and renews one that would shorten a new certificate.
  static base::Result<ClusterFiles> open(const CertDirectory& directory, ClusterList list, pki::days lifetime,
                                         Rotation rotation = Rotation::none);

  // Revokes the certificate of a host or a client. Call it before that machine is added.
  base::Status revoke(const std::string& name);
  // These keep an existing key unless it is revoked or rotated, and its certificate unless that expires soon.
  base::Status add_client(const std::string& name);
  // Adds the servers, the founder, and every other client that is not revoked.
  base::Status add_all();

  struct Plan {
    // Writing them in this order can be interrupted anywhere, and the command then repeated.
    std::vector<cli::WantedFile> files;
    cli::Bundle founder;  // is empty unless the founder was added
  };
  base::Result<Plan> plan() const;
  // `name` is a host or a client.
  std::string bundle_path(const std::string& name) const;

  bool is_rotating() const { return ca_.is_rotating(); }
  const ClusterList& list() const { return list_; }
  const std::vector<std::string>& further_clients() const { return further_clients_; }

 private:
  struct Machine {
    std::string name;
    std::string address;           // empty for a client
    pki::Credentials credentials;  // empty for a server that keeps those that it has
  };

  ClusterFiles(CertDirectory directory, ClusterList list, pki::days lifetime, Rotation rotation,
               pki::Credentials own, pki::CertificateAuthority ca);

  std::string stem_of(const std::string& name) const;
  bool is_revoked(const pki::PemFile& certificate) const;
  void revoke_former(const Machine& machine);
  base::Result<pki::Credentials> new_credentials(const Machine& machine,
                                                 const std::vector<std::string>& hosts);
  base::Result<pki::Credentials> credentials_of(const Machine& machine, bool keeps_lifetime);
  base::Status add(Machine machine, bool keeps_lifetime);
  base::Result<std::string> authorities() const;
  cli::Bundle bundle_of(const Machine& machine, const std::string& authorities) const;

  CertDirectory directory_;
  ClusterList list_;
  pki::days lifetime_;
  Rotation rotation_;
  pki::Credentials own_;  // the texts of ca.crt and ca.key
  pki::CertificateAuthority ca_;
  // A rotation has only started, so some machines may not trust the new CA yet.
  bool keeps_old_keys_ = false;
  std::map<std::string, Machine> machines_;  // by the stem of their files
  std::vector<std::string> further_clients_;
  std::vector<pki::PemFile> revoked_;
};

}  // namespace lockctl
