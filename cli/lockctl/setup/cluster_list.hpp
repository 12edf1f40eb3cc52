// The file cluster.toml, which keeps the arguments of `lockctl cluster init`.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/cert/directory.hpp"

namespace lockctl {

struct ClusterList {
  std::string name;  // empty if the directory has no cluster yet
  std::vector<std::string> servers = {};
  std::string user = {};                   // the founder, whom `cluster init` installs
  std::vector<std::string> sans = {};      // NAME for every server, or HOST=NAME for one
  std::vector<std::string> settings = {};  // See cli::parse_server_setting().

  std::vector<std::string> hosts() const;
  // Returns the names that the server's certificate must have, beginning with `host`.
  std::vector<std::string> names_of(const std::string& host) const;
};

// Returns the canonical form of an element of ClusterList::sans.
base::Result<std::string> parse_san(const std::string& text);

base::Result<ClusterList> read_cluster_list(const CertDirectory& directory);
std::string text_of(const ClusterList& list);

}  // namespace lockctl
