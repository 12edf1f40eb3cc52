// Ends the streams and waits that this server keeps failing to serve. An HTTP client has only this server, so
// it would otherwise wait in silence while the rest of the cluster works.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/http/exchange.hpp"

namespace net::http {

class OutageWatch {
 public:
  using Exchanges = std::vector<std::weak_ptr<::http::Exchange>>;

  // A request ends once its attempts have failed for `tolerated`. `exchanges` outlives this object.
  OutageWatch(client::EventLoop& loop, ::http::OpenDriver open_driver, const Exchanges& exchanges,
              base::Duration tolerated);

 private:
  struct Failures {
    std::uint64_t count = 0;
    // These are the times of the first and the latest failure of the present series.
    std::optional<base::Instant> first = {};
    base::Instant latest = {};
  };

  void schedule();
  void poll();
  void end_with_reason(Exchanges failing);

  client::EventLoop& loop_;
  ::http::OpenDriver open_driver_;
  const Exchanges& exchanges_;
  base::Duration tolerated_;
  std::map<std::weak_ptr<::http::Exchange>, Failures, std::owner_less<>> failures_;
  std::unique_ptr<client::Driver> driver_;
  std::unique_ptr<client::Timer> timer_;
};

}  // namespace net::http
