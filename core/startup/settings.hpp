// What the command line of a server says about its cluster.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace startup {

// All addresses are in canonical form.
struct Settings {
  std::string cluster_name;          // This is --cluster or its default, and is part of a new cluster's id.
  std::vector<std::string> members;  // is empty without --members
  std::string self;                  // may be missing from `members`
  std::string explicit_name = {};    // This is node::Config::cluster_name.
  std::uint64_t epoch = 0;           // With --clock-tokens, this is the epoch at the start of the process.
  // The server is not bound to `self`, which leads to the original if this machine is a clone.
  bool must_check_self = false;
  // The server listens on all addresses, so these loopback addresses can lead to no other process.
  std::vector<std::string> loopback = {};
  std::string flag = "--members";  // Messages call the list by this name.
  std::string administrator = {};  // A new cluster begins with access rules for this account.
  // If this is not empty, the machine has had a store, so its server founds no cluster. It is the command
  // that allows that again.
  std::string reset_command = {};

  // Founders must agree on this, because their first snapshots must be equal. It is part of the cluster id.
  std::string founding_terms() const {
    return administrator.empty() ? cluster_name : cluster_name + '\n' + administrator;
  }
};

}  // namespace startup
