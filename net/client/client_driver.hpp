// Runs the client protocol over TCP on an io_context: what lockctl and its load generator are made of.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/client/client.hpp"
#include "net/os/clock.hpp"  // what instants of a driver are measured by
#include "net/tls/security.hpp"

namespace net {

// Of this process: its host, number and what it is doing go into what others see as the holder.
client::Config client_config(const std::vector<std::string>& endpoints, lock::Millis session_ttl,
                             const std::string& doing);

// Belongs to one thread: the one that runs the io_context.
class ClientDriver {
 public:
  using OnFinished = std::function<void(const client::Finished&)>;
  using OnProgress = std::function<void(const lock::Queued&)>;
  using OnNoticed = std::function<void(const lock::Reply&)>;  // Reset or Changes
  using OnLost = std::function<void(lock::Token, const std::string& why)>;
  using OnMismatch = std::function<void(const std::string& why)>;
  using OnIncompatible = std::function<void(const std::string& endpoint, const std::string& why)>;

  ClientDriver(boost::asio::io_context& io, client::Config config, Security security = {});
  // Closes every connection; calls that are under way never finish.
  ~ClientDriver();

  // Calls back exactly once, never from within begin().
  client::CallId begin(client::Question question, std::optional<base::Duration> within, OnFinished finished,
                       OnProgress progress = {},
                       lock::Consistency consistency = lock::Consistency::linearizable,
                       OnNoticed noticed = {});
  // A hold of the session that somebody else or its own time has ended: with every renewal until it is
  // released.
  void on_lost(OnLost lost);
  // The endpoints belong to several clusters (core/client/cluster_id_check.hpp), and nothing has been asked
  // of any: called from the loop itself, so that it may throw. A driver that knows its cluster stays with it
  // instead.
  void on_mismatch(OnMismatch mixture);
  // Sets a callback for when every endpoint has failed, no server has ever replied, and one endpoint uses
  // another protocol or other TLS settings. It is called at most once and must not use the driver, which
  // keeps retrying.
  void on_incompatible(OnIncompatible incompatible);
  void give_up(client::CallId call);

  // As of client::Client, like all below.
  base::ClusterId cluster() const;
  const std::string& endpoint() const;
  std::vector<lock::Location> locations() const;
  std::optional<lock::SessionId> session() const;
  // What that session runs under.
  client::Ancestry runs_under() const;
  std::optional<base::Instant> session_deadline() const;
  std::optional<base::Instant> when(lock::LogTime time) const;
  std::optional<base::Instant> hold_deadline(lock::Token token, std::optional<lock::LogTime> ends_by) const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace net
