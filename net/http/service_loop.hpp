// The event loop of the HTTP port, with the little state that outlives a request.
#pragma once

#include <memory>
#include <string>

#include "core/http/exchange.hpp"
#include "net/client/event_loop.hpp"
#include "net/http/metric_history.hpp"

namespace net::http {

class ServiceLoop : public EventLoop {
 public:
  // Samples the server's metrics through a driver from `open_driver` while the loop runs.
  ServiceLoop(boost::asio::io_context& io, std::string cluster_name, ::http::OpenDriver open_driver);

  // Returns null if the exchange runs on another kind of loop.
  static const ServiceLoop* of(::http::Exchange& exchange);

  // Is empty if the cluster has no display name.
  const std::string& cluster_name() const { return cluster_name_; }
  const MetricHistory& history() const { return history_; }

 private:
  void sample();

  std::string cluster_name_;
  MetricHistory history_;
  ::http::OpenDriver open_driver_;
  std::unique_ptr<client::Driver> driver_;
  std::unique_ptr<client::Timer> timer_;
};

}  // namespace net::http
