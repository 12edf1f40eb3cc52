#include "cli/lockctl/cluster/server_timeout.hpp"

#include <algorithm>

#include "cli/lockctl/output/diagnostics.hpp"
#include "net/os/timer.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

constexpr base::Duration kProbeAfter = 4s;
constexpr base::Duration kNoticeInterval = 5s;

}  // namespace

struct ServerTimeout::Impl : std::enable_shared_from_this<ServerTimeout::Impl> {
  Impl(ClusterClient& c, const Global& g, const std::string& n, std::optional<base::Duration> most,
       std::function<void()> then)
      : cluster(c), quiet(g.quiet), name(n), length(most), on_timeout(std::move(then)), timer(c.io()) {}

  void answered() {
    last = net::now();
    last_notice = last;
    reached = true;
    if (std::exchange(awaits_first_answer, false)) length.reset();
  }

  bool may_probe() const { return !pending_probe && !awaits_first_answer; }

  void check() {
    const auto now = net::now();
    if (length && now - last >= *length) {
      if (auto then = std::exchange(on_timeout, nullptr)) then();
      return;
    }
    if (now - last_notice >= kNoticeInterval) {
      last_notice = now;
      print_notice(quiet, "no server has replied for " +
                              format_rounded(std::chrono::floor<std::chrono::seconds>(now - last)) +
                              "; still trying");
    }
    if (may_probe() && now - last >= probe_after()) probe();
    sleep();
  }

  // The probe is sent early enough for its reply to arrive before the timeout.
  base::Duration probe_after() const { return length ? std::min(kProbeAfter, *length / 3) : kProbeAfter; }

  void sleep() {
    auto next = last_notice + kNoticeInterval;
    if (may_probe()) next = std::min(next, last + probe_after());
    if (length) next = std::min(next, last + *length);
    timer.start(std::clamp<base::Duration>(next - net::now(), 1ms, 1s), [this] { check(); });
  }

  // No hold has token 1, so CheckHold is the cheapest query that needs a leader with a majority.
  void probe() {
    const auto waiter = cluster.driver().session().value_or(lock::SessionId());
    const lock::Query query = on_view ? lock::Query(lock::GetStatus{name, waiter})
                                      : lock::Query(lock::CheckHold{name, lock::Token(1)});
    pending_probe = cluster.driver().begin(
        query, std::nullopt, [weak = weak_from_this()](const client::Finished& finished) {
          const auto self = weak.lock();
          if (!self) return;
          self->pending_probe.reset();
          const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
          if (!reply) return;
          self->answered();
          if (const auto* view = base::get_if<lock::NameView>(reply); view && self->on_view)
            self->on_view(*view);
        });
  }

  ClusterClient& cluster;
  bool quiet;
  std::string name;
  std::optional<base::Duration> length;
  std::function<void()> on_timeout;
  std::function<void(const lock::NameView&)> on_view;
  net::Timer timer;
  base::Instant last = net::now();
  base::Instant last_notice = last;
  std::optional<client::CallId> pending_probe;
  bool reached = false;
  bool awaits_first_answer = false;
};

ServerTimeout::ServerTimeout(ClusterClient& cluster, const Global& global, const std::string& name,
                             std::optional<base::Duration> length, std::function<void()> on_timeout)
    : impl_(std::make_shared<Impl>(cluster, global, name, length, std::move(on_timeout))) {
  impl_->sleep();
}

ServerTimeout::~ServerTimeout() {
  impl_->timer.cancel();
  if (impl_->pending_probe) impl_->cluster.driver().give_up(*impl_->pending_probe);
}

void ServerTimeout::answered() {
  impl_->answered();
}

void ServerTimeout::check(bool at_once, std::function<void(const lock::NameView&)> on_view) {
  impl_->on_view = std::move(on_view);
  if (at_once && !impl_->pending_probe) impl_->probe();
}

void ServerTimeout::limit_first_answer_only() {
  impl_->awaits_first_answer = true;
}

bool ServerTimeout::reached() const {
  return impl_->reached;
}

}  // namespace lockctl
