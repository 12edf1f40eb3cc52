// Tracks which server is the leader during a benchmark, by polling the servers.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cli/lockctl/bench/leader_view.hpp"
#include "core/base/time.hpp"

namespace boost::asio {
class io_context;
}

namespace lockctl {

class LeaderWatch {
 public:
  // An entry is valid from `from` until the next entry.
  struct Leader {
    base::Instant from;
    LeaderView view;
  };

  // Polls each endpoint ten times a second until it is destroyed. `io` must outlive it.
  LeaderWatch(boost::asio::io_context& io, const std::vector<std::string>& endpoints);
  ~LeaderWatch();

  const std::vector<Leader>& leaders() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace lockctl
