// Detects a silent cluster while a request waits: it probes periodically, prints notices and finally gives
// up.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "cli/lockctl/cluster/client.hpp"

namespace lockctl {

class ServerTimeout {
 public:
  // `on_timeout` is called once, when no server has replied for `length`; nullopt means never. `name`, with
  // its prefix, is the name used in the probe that checks for a majority.
  ServerTimeout(ClusterClient& cluster, const Global& global, const std::string& name,
                std::optional<base::Duration> length, std::function<void()> on_timeout);
  ~ServerTimeout();
  ServerTimeout(const ServerTimeout&) = delete;
  ServerTimeout& operator=(const ServerTimeout&) = delete;

  // Records that the cluster has replied.
  void answered();
  // Makes the probe read the status of the name, which `on_view` then receives every few seconds. `at_once`
  // also sends a probe now.
  void check(bool at_once, std::function<void(const lock::NameView&)> on_view);
  // Applies `length` only until answered() is first called. No probe is sent before that, because a group
  // other than the caller's might reply.
  void limit_first_answer_only();
  // Returns whether any server has replied since construction.
  bool reached() const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace lockctl
