// Ends the streams and waits of a server that can serve nothing. An HTTP client has only this server, so it
// would otherwise wait in silence while the rest of the cluster works.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "core/http/exchange.hpp"

namespace net::http {

class OutageWatch {
 public:
  using Exchanges = std::vector<std::weak_ptr<::http::Exchange>>;

  // A request ends once it has waited through an outage for `tolerated`. `exchanges` outlives this object.
  OutageWatch(client::EventLoop& loop, ::http::OpenDriver open_driver, const Exchanges& exchanges,
              base::Duration tolerated);

 private:
  std::vector<std::shared_ptr<::http::Exchange>> waiting() const;
  void schedule();
  void poll();
  void on_health(const client::Finished& finished);

  client::EventLoop& loop_;
  ::http::OpenDriver open_driver_;
  const Exchanges& exchanges_;
  base::Duration tolerated_;
  std::optional<base::Instant> outage_since_;
  std::unique_ptr<client::Driver> driver_;
  std::unique_ptr<client::Timer> timer_;
};

}  // namespace net::http
