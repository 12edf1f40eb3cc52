// Asks servers, all at once, to which cluster each belongs.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/client/cluster_id_check.hpp"
#include "net/client/client_connection.hpp"
#include "net/os/lifeline.hpp"
#include "net/os/timer.hpp"
#include "net/tls/security.hpp"
#include "net/transport/turn.hpp"

namespace net {

class ClusterPoll {
 public:
  // Each endpoint once: as its answer comes, or with cluster 0 where it can't be reached, or hasn't answered
  // in time. May destroy the poll.
  using Answered = std::function<void(const std::vector<client::Affiliation>&)>;

  // Never calls back from within.
  ClusterPoll(boost::asio::io_context& io, Turn& turn, const Security& security,
              const std::vector<std::string>& endpoints, base::Duration within, Answered answered);
  ~ClusterPoll();

 private:
  void answer(const std::string& endpoint, base::ClusterId cluster);
  void end();

  Answered answered_;
  std::map<std::string, std::shared_ptr<ClientConnection>> asked_;
  Timer time_out_;
  Lifeline lifeline_;
};

}  // namespace net
