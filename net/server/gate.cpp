#include "net/server/gate.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "net/client/client_driver.hpp"
#include "net/transport/channel.hpp"

namespace net {
namespace {

// This lets the refusals of a revoked key's open requests reach the client before its connection closes.
constexpr std::chrono::milliseconds kRecheckDelay{200};
constexpr std::chrono::seconds kRulesTimeout{10};

}  // namespace

Gate::Gate(boost::asio::io_context& io, const Log& log, ServerAccess server, GateLimits limits)
    : io_(io), server_(std::move(server)), limits_(limits), refusals_(io, log), recheck_(io) {
  const auto schedule = lifeline_.guard([this] {
    if (!std::exchange(is_recheck_due_, true)) recheck_.start(kRecheckDelay, [this] { recheck_keys(); });
  });
  server_.policy->subscribe(this,
                            [&io, schedule] { boost::asio::post(io, std::function<void()>(schedule)); });
}

Gate::~Gate() {
  server_.policy->unsubscribe(this);
}

std::unique_ptr<Gate::Pass> Gate::enter(std::string origin, Handlers handlers) {
  // A real client identifies itself within milliseconds, so the oldest connection is the least likely to.
  while (!pending_.empty() && pending_.size() >= limits_.pending_max) {
    pending_.begin()->second->close(
        "too many connections that are not admitted (limit: " + std::to_string(limits_.pending_max) + ")");
  }
  return std::make_unique<Pass>(*this, std::move(origin), std::move(handlers));
}

// `without` is an admitted connection that is not counted, or null.
bool Gate::has_room(const lock::Privileges& caller, const Pass* without) const {
  const auto own = accounts_.find(caller.account());
  const std::size_t all_max = server_.connections->max, elsewhere = server_.connections->count - admitted_;
  const auto limit = std::min(limits_.admitted_max, all_max - std::min(all_max, elsewhere));
  lock::Share share{limit, admitted_, own == accounts_.end() ? 0 : own->second.connections};
  if (without != nullptr) --share.total;
  if (without != nullptr && without->account_ == caller.account()) --share.own;
  return share.has_room(caller.has_rules()) && (caller.has_any_right() || share.own < share.spare());
}

bool Gate::make_room(const lock::Privileges& caller) {
  if (has_room(caller, nullptr)) return true;
  for (const auto& [number, pass] : passes_) {
    // The connections of one port are alike.
    if (!pass->handlers_.is_idle) return false;
    if (!pass->is_admitted() || !pass->handlers_.is_idle() || !has_room(caller, pass)) continue;
    pass->close("it was idle when the limit of connections was reached");
    return true;
  }
  return false;
}

// A key that this server does not know yet is not revoked, so only a key that was valid closes a connection.
void Gate::recheck_keys() {
  is_recheck_due_ = false;
  const auto [policy, time] = server_.policy->current();
  std::vector<Pass*> changed;
  for (const auto& [number, pass] : passes_) {
    if (!pass->caller_.key.empty() && policy->account_of(pass->caller_, time).value_or("") != pass->account_)
      changed.push_back(pass);
  }
  for (Pass* pass : changed) {
    if (!pass->account_.empty()) {
      pass->close("its access key was revoked or has expired");
    } else {
      pass->admit(lock::Identity(pass->caller_));
    }
  }
}

void Gate::await_current_rules(std::function<void(bool)> then) {
  awaiting_.push_back(std::move(then));
  if (!reader_) read_rules();
}

// One linearizable read serves all callers that were waiting when it began, so refusals cannot load the
// cluster.
void Gate::read_rules() {
  client::Config config;
  config.endpoints = {"this server"};
  Security security;
  security.connect_in_process = [this] { return server_.connect({std::string(lock::kLocalRoot)}, "a port"); };
  reader_ = std::make_unique<ClientDriver>(io_, std::move(config), std::move(security));
  const auto finish = lifeline_.guard([this, callers = std::exchange(awaiting_, {})](bool is_current) {
    for (const auto& then : callers) then(is_current);
    reader_.reset();
    if (!awaiting_.empty()) read_rules();
  });
  reader_->begin(lock::Query(lock::GetSettings{}), kRulesTimeout,
                 [this, finish](const client::Finished& read) {
                   const bool is_current = base::holds_alternative<lock::Reply>(read.outcome);
                   boost::asio::post(io_, std::bind_front(finish, is_current));
                 });
}

Gate::Pass::Pass(Gate& gate, std::string origin, Handlers handlers)
    : gate_(gate),
      number_(++gate.last_number_),
      origin_(std::move(origin)),
      handlers_(std::move(handlers)),
      memory_(gate.server_.memory->add_client()),
      turns_(gate.turns_of("")) {
  gate_.passes_.emplace(number_, this);
  count_in(&gate_.pending_usage_);
}

void Gate::Pass::count_in(Usage* usage) {
  if (usage_ != nullptr) {
    --usage_->connections;
    gate_.pending_.erase(number_);
  }
  if (is_admitted()) {
    --gate_.admitted_;
    --gate_.server_.connections->count;
    if (usage_->connections == 0) gate_.accounts_.erase(account_);
  }
  usage_ = usage;
  if (usage_ == nullptr) return;
  ++usage_->connections;
  if (!is_admitted()) return void(gate_.pending_.emplace(number_, this));
  ++gate_.admitted_;
  ++gate_.server_.connections->count;
}

bool Gate::Pass::may_see(const lock::Identity& caller, const std::string& names) const {
  const auto [policy, time] = gate_.server_.policy->current();
  const auto account = policy->account_of(caller, time);
  return account && policy->allows(*account, lock::Right::see, names);
}

void Gate::Pass::leave() {
  count_in(nullptr);
  gate_.passes_.erase(number_);
}

void Gate::Pass::close(const std::string& why) {
  leave();
  handlers_.close(why);
}

lock::Checked<lock::Privileges> Gate::Pass::check(const lock::Identity& caller, lock::Need need) const {
  const auto [policy, time] = gate_.server_.policy->current();
  return lock::Privileges::of(*policy, caller, time, need);
}

bool Gate::Pass::admit(const lock::Identity& caller) {
  return admit(caller, check(caller, lock::Need::nothing).value());
}

bool Gate::Pass::admit(const lock::Identity& caller, const lock::Privileges& privileges) {
  if (usage_ == nullptr) return false;
  caller_ = caller;
  const bool is_other_account = account_ != privileges.account();
  if (is_other_account) turns_ = gate_.turns_of(privileges.account());
  if (is_other_account || has_rules_ != privileges.has_rules() || has_rights_ != privileges.has_any_right())
    memory_->set_account(privileges.account(), privileges.has_rules(), privileges.has_any_right());
  has_rules_ = privileges.has_rules();
  has_rights_ = privileges.has_any_right();
  if (is_admitted() && !is_other_account) return true;
  count_in(&gate_.pending_usage_);
  account_ = privileges.account();
  if (!gate_.make_room(privileges)) return false;
  count_in(&gate_.accounts_[account_]);
  return true;
}

// The rules on this server may lack a key or a right that the cluster has just acknowledged, so a refusal
// waits for the current ones.
void Gate::Pass::authorize(const lock::Identity& caller, lock::Need need, bool is_urgent, Decided decided) {
  if (auto checked = check(caller, need))
    return conclude(caller, need, is_urgent, std::move(checked), decided);
  gate_.await_current_rules(
      lifeline_.guard([this, caller, need, is_urgent, then = std::move(decided)](bool is_current) {
        conclude(caller, need, is_urgent,
                 is_current ? check(caller, need) : refusal(lock::Code::rules_unavailable), then);
      }));
}

void Gate::Pass::conclude(const lock::Identity& caller, lock::Need need, bool is_urgent,
                          lock::Checked<lock::Privileges> checked, const Decided& decided) {
  // Health checks are answered at the limit of connections too.
  const bool is_optional = need == lock::Need::nothing;
  if (checked && (!is_optional || checked->has_any_right()) && !admit(caller, checked.value()) &&
      !is_optional && !is_urgent) {
    const auto own = gate_.accounts_.find(account_);
    checked = refusal(lock::Code::too_many_connections, gate_.admitted_,
                      own == gate_.accounts_.end() ? 0 : own->second.connections);
  }
  if (!checked) {
    const auto account = check(caller, lock::Need::nothing)->account();
    gate_.refusals_.add_request(account, origin_, checked.failure().text());
  }
  decided(checked);
}

Admission Gate::Pass::admission() const {
  return [connect = gate_.server_.connect, origin = origin_, turns = turns_](const lock::Identity& identity) {
    auto channel = connect(identity, origin);
    channel->take_turns(turns);
    return channel;
  };
}

void Gate::Pass::log_refusal(const std::string& why) {
  gate_.refusals_.add_request(account_, origin_, why);
}

void Gate::Pass::log_closed(const std::string& why) {
  gate_.refusals_.add_connection(account_, origin_, why);
}

}  // namespace net
