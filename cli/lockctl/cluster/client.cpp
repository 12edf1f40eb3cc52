#include "cli/lockctl/cluster/client.hpp"

#include <boost/asio/io_context.hpp>
#include <utility>

#include "cli/common/join.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/security.hpp"
#include "cli/lockctl/cluster/user_cache.hpp"
#include "core/base/bytes.hpp"
#include "core/holder/calls.hpp"

namespace lockctl {
namespace {

// The cluster that this process has used. A later client of the same endpoints accepts no other cluster.
struct Known {
  std::vector<std::string> endpoints;
  base::ClusterId cluster;
};
Known last_cluster;
bool has_had_reply = false;  // by any ClusterClient of this process

client::Config nested_config_of(const std::vector<std::string>& endpoints, lock::Millis session_ttl,
                                const std::string& doing, const client::AncestryMap& under,
                                const SessionOptions& options) {
  auto config = config_of(endpoints, session_ttl, doing);
  if (last_cluster.endpoints == endpoints) config.cluster = last_cluster.cluster;
  config.under = under;
  config.renewed_here = tokens_renewed_at(endpoints, under);
  if (options.shown) config.under[base::ClusterId()].tokens = {*options.shown};
  if (!options.wanted.empty()) add_plain_holds_beside(options.wanted, client_hash(endpoints), config.under);
  if (options.pid) {
    const auto end = config.who.find(' '), begin = config.who.rfind(':', end) + 1;
    config.who.replace(begin, end - begin, std::to_string(*options.pid));
    config.who.resize(std::min<std::size_t>(config.who.size(), lock::Limits().text_bytes));
  }
  return config;
}

client::AncestryMap without_tokens(client::AncestryMap ancestries, const std::vector<lock::Token>& excluded) {
  for (auto& [cluster, ancestry] : ancestries) {
    for (const auto token : excluded) std::erase(ancestry.tokens, token);
  }
  return ancestries;
}

}  // namespace

void throw_mismatch(const std::string& why) {
  throw ClusterMismatch{why};
}

std::uint64_t client_hash(const std::vector<std::string>& endpoints) {
  return base::crc32c(cli::join(endpoints, ",") + cli::join(security_environment(), ","));
}

client::Config config_of(const std::vector<std::string>& endpoints, lock::Millis session_ttl,
                         const std::string& doing) {
  auto config = net::client_config(endpoints, session_ttl, doing);
  config.is_short_lived = true;
  config.leader = last_leader(endpoints);
  config.locations = last_locations(endpoints);
  return config;
}

ClusterClient::ClusterClient(std::vector<std::string> endpoints, lock::Millis session_ttl,
                             const std::string& doing, const SessionOptions& options)
    : io_(std::make_unique<boost::asio::io_context>(1)),
      endpoints_(std::move(endpoints)),
      ancestry_(options.is_nested ? without_tokens(ancestry_of_this_process(endpoints_), options.excluded)
                                  : client::AncestryMap()),
      driver_(*io_, nested_config_of(endpoints_, session_ttl, doing, ancestry_, options), security()) {
  driver_.on_mismatch(throw_mismatch);
  driver_.on_incompatible([this](const std::string& endpoint, const std::string& why) {
    // A process that has used the cluster may have work to finish, so it keeps retrying.
    if (!has_had_reply && !driver_.certificate_refusal().empty()) {
      if (auto refusal = confirm_certificate_refusal(endpoints_))
        throw CertificateRefused{std::move(*refusal)};
      return;
    }
    report_incompatible(endpoint, why);
  });
  locations_ = driver_.locations();
}

ClusterClient::~ClusterClient() {
  const auto locations = driver_.locations();
  // With several groups, the server that replied may lead only one of them.
  if (!leader_.empty() && locations.empty()) remember_leader(endpoints_, leader_);
  if (locations != locations_) remember_locations(endpoints_, locations);
  if (const auto cluster = driver_.cluster()) last_cluster = {endpoints_, cluster};
}

const client::Client& ClusterClient::protocol() const {
  return static_cast<const client::Driver&>(driver_).protocol();
}

client::CallId ClusterClient::start(client::Question question, std::optional<base::Duration> within,
                                    lock::Consistency consistency, Handlers handlers) {
  auto asked = question;
  if (!driver_.session()) history_.forget_grants();
  const auto begun = history_.begin(question);
  const bool stale =
      base::holds_alternative<lock::Query>(question) && consistency == lock::Consistency::stale;
  return driver_.begin(
      std::move(question), within,
      [this, asked = std::move(asked), begun, stale,
       finished = std::move(handlers.finished)](const client::Finished& answer) {
        const auto* reply = base::get_if<lock::Reply>(&answer.outcome);
        const auto* granted = reply ? base::get_if<lock::Granted>(reply) : nullptr;
        if (reply && !std::exchange(has_had_reply, true)) {
          if (const auto own = confirm_local_cluster(); !own) throw_mismatch(own.error());
        }
        // Only a leader opens a session.
        if (reply && driver_.session()) leader_ = driver_.endpoint();
        if (const auto session = driver_.session()) history_.set_asker({*session, driver_.runs_under()});
        if (!stale) {
          history_.finish(asked, begun, answer,
                          granted ? driver_.hold_deadline(granted->token, granted->ends_by) : std::nullopt);
        }
        finished(answer);
      },
      std::move(handlers.progress), consistency, std::move(handlers.noticed));
}

void ClusterClient::await(const std::function<void(std::function<void()>)>& begin_step) {
  bool is_done = false;
  begin_step([&] { is_done = true; });
  run_until(is_done);
}

void ClusterClient::run_until(const bool& is_done) {
  while (!is_done) {
    if (io_->stopped()) io_->restart();
    io_->run_one();
  }
}

client::Finished ClusterClient::ask(client::Question question, std::optional<base::Duration> within,
                                    lock::Consistency consistency) {
  return await_result<client::Finished>(
      [&](const OnFinished& done) { begin(std::move(question), within, done, {}, consistency); });
}

void ClusterClient::close() {
  await([this](const holder::Done& done) { holder::close_session(*this, done); });
}

void ClusterClient::dismiss() {
  await([this](const holder::Done& done) { holder::dismiss_session(*this, done); });
}

}  // namespace lockctl
