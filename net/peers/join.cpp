#include "net/peers/join.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <functional>
#include <utility>

#include "core/base/duration.hpp"
#include "core/startup/startup.hpp"
#include "net/client/client_driver.hpp"
#include "net/os/random.hpp"
#include "net/os/timer.hpp"

namespace net {

namespace {

constexpr base::Duration kProgressEvery = std::chrono::seconds(5);

client::Config config_of(const std::vector<std::string>& endpoints) {
  client::Config config;
  config.endpoints = endpoints;
  config.who = "lockd";
  config.seed = random_number();
  return config;
}

// Until `over` has gone; `tick` is called every while.
class Progress {
 public:
  Progress(boost::asio::io_context& io, std::function<void()> tick) : timer_(io), tick_(std::move(tick)) {
    arm();
  }

 private:
  void arm() {
    timer_.start(kProgressEvery, [this] {
      tick_();
      arm();
    });
  }
  Timer timer_;
  std::function<void()> tick_;
};

struct Inquired {
  std::optional<lock::Reply> reply;  // nothing: none in time, or none that is known
  std::string mixture;               // why nobody was asked; empty: somebody was
  std::string certificate_refusal;
};
Inquired ask(const std::vector<std::string>& endpoints, const Security& security, client::Question question,
             base::Duration within, const std::function<void()>& tick) {
  boost::asio::io_context io(1);
  Inquired asked;
  ClientDriver driver(io, config_of(endpoints), security);
  driver.on_mismatch([&](const std::string& why) {
    asked.mixture = why;
    io.stop();
  });
  driver.on_incompatible([&](const std::string&, const std::string&) {
    boost::asio::post(io, [&] {
      if (!driver.certificate_refusal().empty()) io.stop();
    });
  });
  const Progress progress(io, tick);
  driver.begin(std::move(question), within, [&](const client::Finished& finished) {
    if (const auto* answered = base::get_if<lock::Reply>(&finished.outcome)) asked.reply = *answered;
    const auto* timed_out = base::get_if<client::TimedOut>(&finished.outcome);
    if (timed_out && timed_out->why) asked.reply = *timed_out->why;
    io.stop();
  });
  io.run();
  asked.certificate_refusal = driver.certificate_refusal();
  return asked;
}

std::string in_one_line(const std::vector<std::string>& endpoints) {
  std::string line;
  for (const auto& endpoint : endpoints) line += (line.empty() ? "" : ", ") + endpoint;
  return line;
}

}  // namespace

JoinAnswer ask_to_join(const Log& log, const std::vector<std::string>& endpoints, const Security& security,
                       const lock::AddMember& request, base::Duration within) {
  const auto until = now() + within;
  const auto [reply, mixture, refusal] = ask(endpoints, security, lock::Admin(request), within, [&] {
    const auto left = std::chrono::round<std::chrono::seconds>(std::max(until - now(), base::Duration()));
    log.event("waiting to join: no reply from a leader at " + in_one_line(endpoints) +
              "; retrying for another " + base::format_duration(left));
  });
  if (!mixture.empty()) return JoinMixture{mixture};
  if (!reply && !refusal.empty()) return JoinRefused{refusal};
  if (!reply) return NoAnswer{};
  if (const auto* added = base::get_if<lock::MemberAdded>(&*reply)) return *added;
  if (const auto* refused = base::get_if<lock::Refused>(&*reply))
    return JoinRefused{startup::describe_join_refusal(*refused)};
  return JoinRefused{std::string("unexpected reply: ") + lock::name_of(*reply)};
}

std::optional<base::ClusterId> cluster_at(const std::vector<std::string>& endpoints, const Security& security,
                                          base::Duration within) {
  const auto reply = ask(endpoints, security, lock::Query(lock::GetHealth{}), within, [] {}).reply;
  const auto* health = reply ? base::get_if<lock::Health>(&*reply) : nullptr;
  // A server without a store belongs to no cluster yet.
  return health && health->cluster != 0 ? std::optional(base::ClusterId(health->cluster)) : std::nullopt;
}

}  // namespace net
