#include "sim/client/operator.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/base/check.hpp"
#include "core/recovery/backup_parts.hpp"
#include "core/state/snapshot/backup.hpp"
#include "sim/client/group_operator.hpp"
#include "sim/client/limit_changes.hpp"
#include "sim/client/operator_requests.hpp"

namespace sim {

namespace {

constexpr auto kLook = std::chrono::milliseconds(50);
constexpr auto kAgain = std::chrono::milliseconds(100);
constexpr auto kOrderPatience = std::chrono::seconds(12);

bool votes(const raft::Configuration& configuration, base::NodeId id) {
  const auto* member = configuration.find(id);
  return member && member->suffrage == raft::Suffrage::voter && !configuration.is_joint();
}

std::string too_few_voters(const Order& order) {
  return "it would leave fewer than " + std::to_string(order.least) + " voters; lower 'least'";
}

class Operator : public Program {
 public:
  Operator(Orders& orders, Site& site, Coverage& coverage)
      : orders_(orders), site_(site), coverage_(coverage), groups_(site, coverage, effect_) {}

  Task run(Agent& agent) override {
    while (!agent.winding_down()) {
      if (orders_.empty()) {
        co_await agent.sleep(kLook);
        continue;
      }
      const Order order = orders_.front();
      orders_.pop_front();
      until_ = agent.world_now() + kOrderPatience;
      effect_ = {};
      co_await carry_out(agent, order);
      if (order.step) report(agent, order.kind, *order.step);
    }
  }

 private:
  // If the cluster carries out one step and declines another of the same kind, the second has tested that
  // decision, so it counts as effective too.
  void report(Agent& agent, Order::Kind kind, std::uint64_t step) {
    const auto obstacle = effect_.obstacle();
    if (obstacle) site_.log("the operator's step had no effect: " + *obstacle);
    agent.world().step_effects.record(step, obstacle);
    if (!obstacle) achieved_kinds_.insert(kind);
    if (effect_.is_declined()) declined_steps_[kind].insert(step);
    if (!achieved_kinds_.contains(kind)) return;
    for (const auto declined : std::exchange(declined_steps_[kind], {}))
      agent.world().step_effects.record(declined, std::nullopt);
  }

  Task carry_out(Agent& agent, Order order) {
    switch (order.kind) {
      case Order::Kind::add: {
        base::NodeId id;
        co_await add(agent, any_vacant(agent), true, id);
        if (id) effect_.achieve();
        break;
      }
      case Order::Kind::remove:
        co_await remove(agent, order);
        break;
      case Order::Kind::replace:
        co_await replace(agent, order);
        break;
      case Order::Kind::shuffle:
        co_await shuffle(agent, order);
        break;
      case Order::Kind::rejoin:
        co_await rejoin(agent, order);
        break;
      case Order::Kind::transfer:
        co_await transfer(agent, order);
        break;
      case Order::Kind::snapshot:
        co_await snapshot(agent, order);
        break;
      case Order::Kind::backup:
        co_await back_up(agent);
        break;
      case Order::Kind::priority:
        co_await set_priority(agent, order);
        break;
      case Order::Kind::rolling:
        co_await restart_all(agent, order);
        break;
      case Order::Kind::raise:
        co_await raise(agent);
        break;
      case Order::Kind::configure:
        co_await configure(agent);
        break;
      case Order::Kind::end_grace:
        co_await end_grace(agent);
        break;
      case Order::Kind::move:
      case Order::Kind::place:
      case Order::Kind::arrange:
      case Order::Kind::list:
        co_await groups_.carry_out(agent, order, until_);
        break;
    }
  }

  bool over(Agent& agent) const { return agent.world_now() >= until_; }

  template <class T>
  static std::optional<T> any(Agent& agent, const std::vector<T>& of) {
    if (of.empty()) return std::nullopt;
    return of[agent.random().below(of.size())];
  }
  std::optional<Place> any_vacant(Agent& agent) const { return any(agent, site_.vacant()); }

  std::vector<base::NodeId> voters() const {
    std::vector<base::NodeId> ids;
    for (const auto& member : site_.membership().members) {
      if (member.suffrage == raft::Suffrage::voter) ids.push_back(member.id);
    }
    return ids;
  }

  // Whom an order is about: the server at its place, else any voter.
  std::optional<base::NodeId> target(Agent& agent, const Order& order) {
    if (!order.target) return any(agent, voters());
    const auto id = site_.resident(*order.target);
    if (!id) effect_.give_up("the selected machine had no server");
    return id ? std::optional(id) : std::nullopt;
  }

  Task retry_request(Agent& agent, lock::Admin request, lock::Reply& reply) {
    return sim::retry_request(agent, site_, std::move(request), until_, reply);
  }
  Task ask(Agent& agent, lock::Admin request, lock::Reply& reply) {
    return send_request(agent, site_, std::move(request), reply);
  }

  // The server starts as soon as its id is known, with an empty disk.
  Task add(Agent& agent, std::optional<Place> place, bool promote, base::NodeId& id) {
    if (!place) co_return effect_.give_up("no machine was vacant; set cluster.joiners");
    auto& incarnation = incarnations_[*place];
    const bool is_first_attempt = incarnation == 0;
    while (incarnation == 0) incarnation = agent.random().next();
    lock::AddMember request;
    request.address = agent.address_of(*place);
    request.incarnation = incarnation;
    request.promote = promote;
    request.newest = site_.program_at(*place);
    lock::Reply reply;
    co_await retry_request(agent, request, reply);
    const auto* added = effect_.expect<lock::MemberAdded>(reply);
    if (!added) co_return;
    incarnations_.erase(*place);
    // The reply may have been in flight when a restore or a recovery replaced the cluster.
    if (!site_.is_current(added->cluster)) co_return;
    id = added->id;
    const auto* member = site_.membership().find(id);
    if (is_first_attempt && !promote && member != nullptr && member->promote)
      agent.fail("core_check", "promoted_unasked: a server that joins as a learner is to get a vote");
    site_.move_in(*place, id, request.incarnation);
  }

  Task wait_for_vote(Agent& agent, base::NodeId id) {
    while (!votes(site_.membership(), id) && !over(agent)) co_await agent.sleep(kAgain);
  }

  Task change(Agent& agent, lock::ChangeMembers request, bool& done) {
    lock::Reply reply;
    co_await retry_request(agent, request, reply);
    done = effect_.expect<lock::MembersChanged>(reply) != nullptr;
    if (done) count(coverage_, "reconfigurations");
  }

  Task remove(Agent& agent, Order order) {
    const auto id = target(agent, order);
    if (!id) co_return;
    if (votes(site_.membership(), *id) && voters().size() <= order.least)
      co_return effect_.give_up(too_few_voters(order));
    lock::ChangeMembers request;
    request.remove = {*id};
    bool done = false;
    co_await change(agent, request, done);
    if (done) effect_.achieve();
  }

  Task replace(Agent& agent, Order order) {
    const auto old = target(agent, order);
    if (!old) co_return;
    base::NodeId id;
    co_await add(agent, any_vacant(agent), true, id);
    if (!id) co_return;
    co_await wait_for_vote(agent, id);
    if (!votes(site_.membership(), id)) co_return;
    lock::ChangeMembers request;
    request.remove = {*old};
    bool done = false;
    co_await change(agent, request, done);
    if (done) effect_.achieve();
  }

  Task shuffle(Agent& agent, Order order) {
    lock::ChangeMembers request;
    const auto wanted = 1 + agent.random().below(2);
    for (std::uint64_t i = 0; i < wanted; ++i) {
      base::NodeId id;
      co_await add(agent, any_vacant(agent), false, id);
      if (id) request.promote.push_back(id);
    }
    co_await agent.sleep(std::chrono::milliseconds(agent.random().between(0, 600)));
    auto out = voters();
    const auto may_leave = out.size() + request.promote.size();
    for (auto leave = agent.random().below(wanted + 1) + 1; leave > 0; --leave) {
      if (out.empty() || may_leave - request.remove.size() <= order.least) break;
      const auto at = out.begin() + static_cast<std::ptrdiff_t>(agent.random().below(out.size()));
      request.remove.push_back(*at);
      out.erase(at);
    }
    bool done = false;
    co_await change(agent, request, done);
    if (done && !(request.promote.empty() && request.remove.empty())) effect_.achieve();
  }

  Task rejoin(Agent& agent, Order order) {
    const auto place = *order.target;
    if (!site_.was_wiped(place)) co_return;
    lock::ChangeMembers request;
    request.remove = {site_.resident(place)};
    bool done = false;
    // Whoever is gone already was removed by a request whose answer was lost.
    while (!done && site_.was_wiped(place) && !agent.winding_down()) {
      until_ = agent.world_now() + kOrderPatience;
      co_await change(agent, request, done);
    }
    // Its committed removal may be seen a moment later.
    while (site_.was_wiped(place) && !over(agent)) co_await agent.sleep(kAgain);
    base::NodeId id;
    until_ = agent.world_now() + kOrderPatience;
    if (!site_.was_wiped(place)) co_await add(agent, place, true, id);
    if (id) count(coverage_, "rejoined");
  }

  Task transfer(Agent& agent, Order order) {
    lock::TransferLeadership request;
    if (order.target) request.to = site_.resident(*order.target);
    const bool is_leader = order.target && order.target == site_.leader();
    lock::Reply reply;
    co_await ask(agent, request, reply);
    // A transfer that times out has still made the leader give up its lease and call its successor.
    const auto* refused = base::get_if<lock::Refused>(&reply);
    if (refused != nullptr && refused->code == lock::Code::transfer_timed_out) effect_.achieve();
    if (effect_.expect<lock::Transferred>(reply) == nullptr) co_return;
    count(coverage_, "transfers");
    is_leader ? effect_.decline("the selected server was the leader already") : effect_.achieve();
  }

  Task snapshot(Agent& agent, Order order) {
    const auto place = order.target ? order.target : any(agent, site_.inhabited());
    if (!place) co_return;
    agent.turn_to(*place);
    lock::Reply reply;
    co_await ask(agent, lock::TakeSnapshot{}, reply);
    agent.turn_to(std::nullopt);
    if (effect_.achieve_by<lock::SnapshotTaken>(reply)) count(coverage_, "snapshots_on_demand");
  }

  Task back_up(Agent& agent) {
    std::string file;
    do {
      site_.begin_backup();
      co_await copy(agent, file);
      if (file.empty()) co_await agent.sleep(kAgain);
    } while (file.empty() && !over(agent));
    if (file.empty()) co_return;
    count(coverage_, "backups");
    effect_.achieve();
    site_.end_backup(std::move(file));
  }

  // As lockctl backup does: all but the first piece of a group are of what the asked server has frozen.
  // `file` stays empty where one of them is refused or doesn't come.
  Task copy(Agent& agent, std::string& file) {
    std::optional<lock::BackupPiece> piece;
    const lock::GetBackup first = node::freeze(base::GroupId(0));
    co_await fetch(agent, first, piece);
    if (!piece) co_return;
    wire::BackupWriter writer;
    std::string written = writer.begin({.source = piece->source});
    if (piece->others.empty()) {
      for (written += writer.piece(piece->bytes.view()); !piece->next.empty();) {
        const lock::GetBackup question{piece->source.index, piece->next};
        co_await fetch(agent, question, piece);
        if (!piece) co_return;
        written += writer.piece(piece->bytes.view());
      }
    } else {
      node::MemorySpool spool;
      node::BackupParts parts(*piece, spool);
      while (const auto question = parts.next()) {
        if (parts.fruitless_rounds() > 0) co_await agent.sleep(kAgain);
        if (parts.fruitless_rounds() > 0 && over(agent)) co_return;
        std::optional<lock::Refused> refused;
        co_await fetch(agent, *question, piece, &refused);
        if (refused && parts.take(*refused)) continue;
        if (!piece) co_return;
        parts.take(*piece);
      }
      CHECK(parts.finish([&](std::string_view chunk) { written += writer.piece(chunk); }).ok());
    }
    file = written + writer.end();
  }

  static Task fetch(Agent& agent, lock::GetBackup question, std::optional<lock::BackupPiece>& piece,
                    std::optional<lock::Refused>* refused = nullptr) {
    const auto consistency = question.index == 0 ? lock::Consistency::linearizable : lock::Consistency::stale;
    const auto call = agent.begin(lock::Query(question), std::chrono::seconds(3), consistency);
    co_await agent.answer(call);
    piece = agent.reply<lock::BackupPiece>(call);
    if (refused != nullptr) *refused = agent.reply<lock::Refused>(call);
  }

  Task set_priority(Agent& agent, Order order) {
    const auto id = target(agent, order);
    if (!id) co_return;
    lock::ChangeMembers request;
    const auto priority = static_cast<std::uint8_t>(agent.random().below(4));
    const auto* member = site_.membership().find(*id);
    const bool is_new = member != nullptr && member->priority != priority;
    if (!is_new) effect_.give_up("the server had that priority already");
    request.priorities = {{*id, priority}};
    bool done = false;
    co_await change(agent, request, done);
    if (done && is_new) effect_.achieve();
  }

  // Like a service manager, this kills a server that does not exit in time.
  Task stop(Agent& agent, Place place) {
    constexpr Duration kExitTimeout = std::chrono::seconds(3), kPollInterval = std::chrono::milliseconds(10);
    if (site_.shut_down(place)) {
      const auto deadline = agent.world_now() + kExitTimeout;
      while (site_.is_up(place) && agent.world_now() < deadline) co_await agent.sleep(kPollInterval);
    } else if (site_.leader() == place) {
      const Order anywhere;
      co_await transfer(agent, anywhere);
    }
    site_.stop(place);
  }

  Task restart_all(Agent& agent, Order order) {
    if (order.program && !order.target) {
      for (const auto place : site_.vacant()) site_.install(place, *order.program);
    }
    for (const auto place : order.target ? std::vector<Place>{*order.target} : site_.inhabited()) {
      if (agent.winding_down()) co_return;
      co_await stop(agent, place);
      const bool has_effect = !order.program || site_.install(place, *order.program);
      co_await agent.sleep(order.down);
      site_.restart(place);
      count(coverage_, order.program ? "programs_replaced" : "rolling_restarts");
      has_effect ? effect_.achieve() : effect_.give_up("the servers had that program already");
      co_await agent.sleep(order.down / 2);
    }
  }

  Task raise(Agent& agent) {
    const auto before = site_.membership().level;
    lock::Reply reply;
    agent.world().is_level_forced = true;
    co_await retry_request(agent, lock::RaiseLevel{}, reply);
    if (site_.membership().level > before) effect_.achieve();
    if (effect_.expect<lock::LevelRaised>(reply) != nullptr)
      effect_.decline("the level was as high as the servers allow");
  }

  Task configure(Agent& agent) {
    const auto bound = random_limit(agent.random());
    site_.log("the operator sets " + bound.name + " to " + std::to_string(bound.value));
    lock::Configure request;
    request.settings.push_back(bound);
    lock::Reply reply;
    co_await ask(agent, request, reply);
    if (effect_.achieve_by<lock::Settings>(reply)) count(coverage_, "bounds_moved");
  }

  Task end_grace(Agent& agent) {
    lock::Reply reply;
    const lock::EndGracePeriod request;  // GCC 12 destroys a temporary with a string twice in a co_await.
    const auto sent = agent.world_now();
    co_await retry_request(agent, request, reply);
    const auto* updated = effect_.expect<lock::Updated>(reply);
    if (!updated) co_return;
    agent.world().grace_ended = sent;
    if (updated->count == 0) co_return effect_.decline("no grace period was running");
    count(coverage_, "grace_periods_ended");
    effect_.achieve();
  }

  Orders& orders_;
  Site& site_;
  Coverage& coverage_;
  OrderEffect effect_;
  GroupOperator groups_;
  std::set<Order::Kind> achieved_kinds_;
  std::map<Order::Kind, std::set<std::uint64_t>> declined_steps_;
  Time until_{0};
  std::map<Place, std::uint64_t> incarnations_;  // of servers that asked to join, and may have
};

}  // namespace

std::unique_ptr<Program> make_operator(Orders& orders, Site& site, Coverage& coverage) {
  return std::make_unique<Operator>(orders, site, coverage);
}

}  // namespace sim
