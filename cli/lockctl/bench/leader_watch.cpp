#include "cli/lockctl/bench/leader_watch.hpp"

#include <algorithm>

#include "cli/lockctl/cluster/security.hpp"
#include "net/client/client_driver.hpp"
#include "net/os/timer.hpp"

namespace lockctl {

struct LeaderWatch::Impl {
  struct Server {
    Server(boost::asio::io_context& io, const client::Config& config)
        : view{config.endpoints.front()}, driver(io, config, security()), pause(io) {}
    ServerView view;
    net::ClientDriver driver;
    net::Timer pause;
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
          auto& view = server.view;
          view.has_replied = false;
          if (health)
            view = {view.endpoint, true, health->node, health->term, health->leader, health->members.size()};
          // The state of a silent server has been unknown since the request was sent.
          note(health ? net::now() : sent_at);
          server.pause.start(std::chrono::milliseconds(100), [&] { poll(server); });
        });
  }

  void note(base::Instant since) {
    std::vector<ServerView> views;
    views.reserve(servers.size());
    for (const auto& server : servers) views.push_back(server->view);
    auto view = leader_of(views);
    if (leaders.empty()) return leaders.push_back({since, std::move(view)});
    auto& last = leaders.back();
    // Only the name can change within a term, when the leader's own first reply arrives.
    if (last.view.kind != view.kind || last.view.term != view.term)
      leaders.push_back({std::max(since, last.from), {}});
    leaders.back().view = std::move(view);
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
