#include "cli/lockctl/bench/leader_watch.hpp"

#include <algorithm>
#include <optional>

#include "cli/lockctl/cluster/security.hpp"
#include "net/client/client_driver.hpp"
#include "net/os/timer.hpp"

namespace lockctl {

struct LeaderWatch::Impl {
  struct Server {
    Server(boost::asio::io_context& io, const client::Config& config)
        : endpoint(config.endpoints.front()), driver(io, config, security()), pause(io) {}
    std::string endpoint;
    net::ClientDriver driver;
    net::Timer pause;
    std::optional<std::uint64_t> leads;  // the term in which it leads
  };
  std::vector<std::unique_ptr<Server>> servers;
  std::vector<Leader> leaders;

  void poll(Server& server) {
    constexpr auto kTimeout = std::chrono::milliseconds(300);
    const auto sent_at = net::now();
    server.driver.begin(
        lock::Query(lock::GetHealth{}), kTimeout, [&, sent_at](const client::Finished& finished) {
          const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
          const auto* health = reply ? base::get_if<lock::Health>(reply) : nullptr;
          server.leads = health && health->role == "leader" ? std::optional(health->term) : std::nullopt;
          // The state of a silent server has been unknown since the request was sent.
          note(health ? net::now() : sent_at);
          server.pause.start(std::chrono::milliseconds(100), [&] { poll(server); });
        });
  }

  // A deposed leader may still claim to lead, so the highest term wins.
  void note(base::Instant since) {
    Leader now{since, "", 0};
    for (const auto& server : servers) {
      if (server->leads && *server->leads > now.term) {
        now.endpoint = server->endpoint;
        now.term = *server->leads;
      }
    }
    const bool same =
        !leaders.empty() && leaders.back().endpoint == now.endpoint && leaders.back().term == now.term;
    if (!leaders.empty()) now.from = std::max(now.from, leaders.back().from);
    if (!same) leaders.push_back(std::move(now));
  }
};

LeaderWatch::LeaderWatch(boost::asio::io_context& io, const std::vector<std::string>& endpoints)
    : impl_(std::make_unique<Impl>()) {
  for (const auto& endpoint : endpoints) {
    client::Config config;
    config.endpoints = {endpoint};
    config.seed = impl_->servers.size();
    impl_->servers.push_back(std::make_unique<Impl::Server>(io, config));
  }
  for (const auto& server : impl_->servers) impl_->poll(*server);
}

LeaderWatch::~LeaderWatch() = default;

const std::vector<LeaderWatch::Leader>& LeaderWatch::leaders() const {
  return impl_->leaders;
}

}  // namespace lockctl
