#include "cli/lockctl/run/redlock.hpp"

#include <algorithm>
#include <functional>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/security.hpp"
#include "core/api/refusal_class.hpp"
#include "net/dns/endpoint.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

const std::uint32_t kClockErrorPpm = client::Config{}.clock_error_ppm;
constexpr base::Duration kClosingMax = 500ms;

}  // namespace

base::Result<std::vector<std::vector<std::string>>> parse_clusters(const std::string& endpoints,
                                                                   const std::string& origin) {
  std::vector<std::vector<std::string>> clusters;
  const auto end = endpoints.find_last_not_of("; \t\r\n\"'") + 1;
  for (std::size_t from = 0; from <= end;) {
    const auto to = std::min(endpoints.find(';', from), end);
    const auto parsed = net::parse_endpoints(endpoints.substr(from, to - from), net::kDefaultPort);
    if (!parsed) return base::Error{origin + ": " + parsed.error()};
    auto& cluster = clusters.emplace_back();
    for (const auto& endpoint : parsed.value()) cluster.push_back(net::to_string(endpoint));
    from = to + 1;
  }
  for (std::size_t i = 0; i < clusters.size(); ++i) {
    for (const auto& endpoint : clusters[i]) {
      for (std::size_t k = 0; k < i; ++k) {
        if (std::ranges::find(clusters[k], endpoint) == clusters[k].end()) continue;
        return base::Error{
            origin + ": " + endpoint +
            " is listed in two clusters; --red requires independent clusters"};
      }
    }
  }
  if (clusters.size() < 2) {
    return base::Error{
        "--red requires at least two clusters, separated by `;`: --endpoints 'a:7400,b:7400;c:7400;d:7400'"};
  }
  return clusters;
}

base::Duration redlock_validity(lock::Millis ttl, base::Duration elapsed, std::uint32_t clock_error_ppm) {
  // A millisecond has as many nanoseconds as a whole has parts per million.
  const base::Duration drift(std::int64_t{2} * clock_error_ppm * ttl.count());
  return base::Duration(ttl) - elapsed - drift - 2ms;
}

Redlock::Redlock(boost::asio::io_context& io, const std::vector<std::vector<std::string>>& clusters,
                 const lock::Acquire& request, lock::Millis ttl, const std::string& doing)
    : members_(clusters.size()), request_(request), ttl_(ttl) {
  request_.wait = false;
  for (std::size_t i = 0; i < clusters.size(); ++i) {
    auto& member = members_[i];
    member.endpoints = clusters[i];
    member.heard = net::now();
    member.driver = std::make_unique<net::ClientDriver>(io, config_of(clusters[i], ttl, doing), security());
    member.driver->on_mismatch(throw_mismatch);
    member.driver->on_lost([&member](lock::Token token, const std::string&) {
      member.lost = member.lost || token == member.token;
    });
  }
}

void Redlock::begin_try() {
  begun_ = net::now();
  for (auto& member : members_) {
    member.request = Request::pending;
    member.lost = member.is_held = false;
    member.refusal.reset();
    ++member.busy;
    // A cluster that is away must not eat up the lease of the others.
    member.call = member.driver->begin(
        lock::Operation(request_), base::Duration(ttl_) / 4,
        [this, &member](const client::Finished& finished) { answered(member, finished); });
  }
}

void Redlock::answered(Member& member, const client::Finished& finished) {
  --member.busy;
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  if (reply) member.heard = net::now();
  has_any_reply_ = has_any_reply_ || reply != nullptr;
  const auto* granted = reply ? base::get_if<lock::Granted>(reply) : nullptr;
  member.request = granted ? Request::granted : Request::refused;
  if (granted) member.token = granted->token;
  const auto* held = reply ? base::get_if<lock::Held>(reply) : nullptr;
  member.is_held = held != nullptr;
  if (const auto* refused = base::get_if<lock::Refused>(reply)) member.refusal = *refused;
  look(member, held ? held->holder : "");
}

std::optional<lock::Refused> Redlock::refusal() const {
  if (!is_refused_for_good() && std::ranges::any_of(members_, &Member::is_held)) return std::nullopt;
  const auto at = std::ranges::find_if(members_, [](const Member& m) { return m.refusal.has_value(); });
  return at == members_.end() ? std::nullopt : at->refusal;
}

bool Redlock::is_refused_for_good() const {
  const auto refused = std::ranges::count_if(
      members_, [](const Member& m) { return m.refusal && !lock::class_of(*m.refusal).is_temporary; });
  return static_cast<std::size_t>(refused) > members_.size() - majority();
}

// A refusal tells no note: that is asked for once of each holder.
void Redlock::look(Member& member, const std::string& holder) {
  if (holder == member.holder) return;
  member.holder = holder;
  member.view.reset();
  if (holder.empty()) return;
  ++member.busy;
  member.driver->begin(lock::Query(lock::GetStatus{request_.locks.front().name}), 1s,
                       [&member](const client::Finished& finished) {
                         --member.busy;
                         const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                         const auto* view = reply ? base::get_if<lock::NameView>(reply) : nullptr;
                         if (view && !view->holders.empty()) member.view.emplace(*view, net::now());
                       });
}

std::optional<lock::NameView> Redlock::blocker() const {
  const auto at = std::ranges::find_if(members_, [](const Member& m) { return m.view.has_value(); });
  if (at == members_.end()) return std::nullopt;
  auto view = at->view->first;
  view.holders.front().held_for += std::chrono::floor<lock::Millis>(net::now() - at->view->second);
  return view;
}

std::size_t Redlock::granted() const {
  return static_cast<std::size_t>(std::count_if(
      members_.begin(), members_.end(), [](const Member& m) { return m.request == Request::granted; }));
}

std::size_t Redlock::answered() const {
  return members_.size() - silent().size();
}

base::Duration Redlock::silent_for() const {
  std::vector<base::Instant> heard;
  for (const auto& member : members_) heard.push_back(member.heard);
  std::ranges::sort(heard, std::greater());
  return net::now() - heard[majority() - 1];
}

std::vector<std::vector<std::string>> Redlock::silent() const {
  std::vector<std::vector<std::string>> endpoints;
  for (const auto& member : members_) {
    if (member.heard <= begun_) endpoints.push_back(member.endpoints);
  }
  return endpoints;
}

bool Redlock::decided() const {
  const auto refused = static_cast<std::size_t>(std::count_if(
      members_.begin(), members_.end(), [](const Member& m) { return m.request == Request::refused; }));
  return granted() >= majority() || refused > members_.size() - majority();
}

base::Duration Redlock::validity() const {
  return redlock_validity(ttl_, net::now() - begun_, kClockErrorPpm);
}

void Redlock::give_back() {
  for (auto& member : members_) {
    if (member.request == Request::pending) member.driver->give_up(member.call);
    if (member.request != Request::granted) continue;
    member.request = Request::none;
    ++member.busy;
    member.driver->begin(lock::Operation(lock::Release{request_.locks.front().name, member.token}), 1s,
                         [&member](const client::Finished&) { --member.busy; });
  }
}

bool Redlock::settled() const {
  return std::all_of(members_.begin(), members_.end(),
                     [](const Member& m) { return m.busy == 0 && m.request != Request::granted; });
}

std::optional<base::Instant> Redlock::deadline() const {
  std::vector<base::Instant> standing;
  for (const auto& member : members_) {
    const auto until = member.driver->hold_deadline(member.token, std::nullopt);
    if (until && member.request == Request::granted && !member.lost) standing.push_back(*until);
  }
  if (standing.size() < majority()) return std::nullopt;
  std::sort(standing.begin(), standing.end(), [](const auto& a, const auto& b) { return b < a; });
  return standing[majority() - 1];
}

void Redlock::close() {
  for (auto& member : members_) {
    if (member.request == Request::pending) member.driver->give_up(member.call);
    ++member.busy;
    member.driver->begin(client::CloseSession{}, kClosingMax,
                         [&member](const client::Finished&) { --member.busy; });
  }
}

bool Redlock::closed() const {
  return std::all_of(members_.begin(), members_.end(), [](const Member& m) { return m.busy == 0; });
}

}  // namespace lockctl
