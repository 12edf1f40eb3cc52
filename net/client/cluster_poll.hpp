// Probes the pending endpoints of a cluster-id check in parallel, until the check has a verdict and its
// stragglers have had their time.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "core/base/lifeline.hpp"
#include "core/client/cluster_id_check.hpp"
#include "net/client/client_connection.hpp"
#include "net/os/timer.hpp"
#include "net/tls/security.hpp"
#include "net/transport/turn.hpp"

namespace net {

class ClusterPoll {
 public:
  // The poll calls this once, and never from its constructor, which requires !is_finished(). The callback may
  // destroy the poll.
  using OnVerdict = std::function<void(const client::ClusterIdCheck&)>;

  ClusterPoll(boost::asio::io_context& io, Turn& turn, const Security& security, client::ClusterIdCheck check,
              base::Duration timeout, OnVerdict on_verdict);
  ~ClusterPoll();

  // Returns true if the check needs no poll, or no more of it.
  static bool is_finished(const client::ClusterIdCheck& check);

  // Returns the link whose server is being checked.
  client::LinkId link() const { return check_.connected().link; }

 private:
  void probe(const std::string& endpoint);
  void add(const client::EndpointCluster& reply);
  void advance();
  void time_out_after(base::Duration timeout);

  boost::asio::io_context& io_;
  Turn& turn_;
  Security security_;
  base::Duration probe_timeout_;
  bool awaits_stragglers_ = false;
  client::ClusterIdCheck check_;
  OnVerdict on_verdict_;
  std::map<std::string, std::shared_ptr<ClientConnection>> probes_;
  Timer timeout_;
  base::Lifeline lifeline_;
};

}  // namespace net
