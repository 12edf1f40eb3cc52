// Runs the client protocol over TCP on an io_context, for lockctl and the library.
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

// Other clients see the host name, the process id and `doing` as the holder.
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
  // Sets a callback for a hold that was broken or has expired. It is called at every renewal until the hold is released.
  void on_lost(OnLost lost);
  // Sets a callback for when the endpoints belong to several clusters (core/client/cluster_id_check.hpp) and no request has been sent. The loop calls it directly, so it may throw. A driver that knows its cluster keeps using it instead.
  void on_mismatch(OnMismatch mismatch);
  // Sets a callback for when every endpoint has failed, no server has ever replied, and one endpoint uses another protocol or other TLS settings. It is called at most once and must not use the driver, which keeps retrying.
  void on_incompatible(OnIncompatible incompatible);
  void give_up(client::CallId call);

  // The remaining methods are those of client::Client.
  base::ClusterId cluster() const;
  const std::string& endpoint() const;
  std::vector<lock::Location> locations() const;
  std::optional<lock::SessionId> session() const;
  // What that session runs under.
  client::Ancestry runs_under() const;
  std::optional<base::Instant> session_deadline() const;
  std::optional<base::Instant> when(lock::LogTime time) const;
  std::optional<base::Instant> hold_deadline(std::optional<lock::LogTime> ends_by) const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace net
