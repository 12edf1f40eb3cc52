// How long a cluster may say nothing to one that waits: asked now and then, complained about, and given up.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "cli/lockctl/cluster/client.hpp"

namespace lockctl {

class ServerTimeout {
 public:
  // `on_timeout` is called once, when no server has answered for `length`; nothing: never. `name`, with its
  // prefix: what the question that shows whether a majority is there is about.
  ServerTimeout(ClusterClient& cluster, const Global& global, const std::string& name,
                std::optional<base::Duration> length, std::function<void()> on_timeout);
  ~ServerTimeout();
  ServerTimeout(const ServerTimeout&) = delete;
  ServerTimeout& operator=(const ServerTimeout&) = delete;

  // Something came from the cluster.
  void answered();
  // From now on what it is asked is who has the name, which `on_view` is told every few seconds; `at_once`:
  // now, too.
  void check(bool at_once, std::function<void(const lock::NameView&)> on_view);
  // `length` holds until answered() is first called, and never after. Nothing is asked before that: another
  // group than the caller's might answer.
  void limit_first_answer_only();
  // Somebody has answered since this began.
  bool reached() const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace lockctl
