// What the subcommands of `lockctl cluster` do. Each returns the exit code.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/setup/cluster_directory.hpp"

namespace lockctl {

struct InitCluster {
  CertDirectory directory;
  ClusterList wanted;  // Its user may be empty. Its names and settings are added to those of the directory.
  pki::days lifetime;
  bool installs, force;
};
int execute(const Global& global, const InitCluster& init);

struct ChangeKeys {
  CertDirectory directory;
  Rotation rotation;
  std::vector<std::string> revoked;  // hosts and clients
  bool is_offline = false;           // Their access keys are not revoked.
};
int execute(const Global& global, const ChangeKeys& change);

struct AddClient {
  CertDirectory directory;
  std::string name;
  pki::days lifetime;
  bool is_admin;
};
int execute(const Global& global, const AddClient& client);

struct InstallClient {
  std::string path;
  bool force;
};
int execute(const Global& global, const InstallClient& install);

}  // namespace lockctl
