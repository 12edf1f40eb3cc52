// Which operations that need not have happened could help to explain the others.
#include <algorithm>
#include <set>

#include "sim/check/models/callers.hpp"
#include "sim/check/models/model_lock.hpp"

namespace check {

namespace {

// What the operations that must be explained, and those that may explain them, demand of the state.
struct Demands {
  std::set<Token> live;
  std::set<Token> granted;  // whose grant is part of the explanation: what ends them matters
  std::set<Token> ended;
  std::set<Revision> revisions;
  bool any_live = false;
  bool entries = false;   // how often a hold was entered
  bool families = false;  // some run under others, who may enter and give back what is theirs
  bool any_record = false;
  bool no_record = false;

  void need_revision(Revision revision) {
    if (revision == 0) {
      no_record = true;
    } else {
      revisions.insert(revision);
    }
  }
  void add(const Operation& operation);
  void add_set(const StatusSet& op, const Operation& operation);
  void add_clear(const StatusClear& op, const Operation& operation);
};

void Demands::add(const Operation& operation) {
  const auto* stood = outcome<Stood>(operation);
  const bool yes = !operation.ret || (stood && stood->yes);
  if (const auto* release = get_if<Release>(&operation.op); release && yes) live.insert(release->token);
  if (const auto* renew = get_if<Renew>(&operation.op); renew && yes) live.insert(renew->token);
  if (const auto* hold = get_if<CheckHold>(&operation.op); hold && yes) live.insert(hold->token);
  // That it has nothing to give back may mean that it had an entry.
  const auto* leave = get_if<Leave>(&operation.op);
  entries |= leave != nullptr;
  if (leave && yes) live.insert(leave->token);
  if (const auto* downgrade = get_if<Downgrade>(&operation.op); downgrade && yes)
    live.insert(downgrade->token);
  if (const auto* broken = get_if<Break>(&operation.op); broken && yes) live.insert(broken->token);
  // More than one may end it only where it was entered again.
  if (const auto token = ended_by(operation); token && yes) entries |= !ended.insert(*token).second;
  if (const auto* grant = outcome<Granted>(operation)) {
    granted.insert(grant->token);
    entries |= grant->entries() > 1;
  }
  if (const auto* refused = outcome<NotGranted>(operation))
    any_live |= !refused->refused && !get<Acquire>(operation.op).wait && !operation.group;
  if (const auto* set = get_if<StatusSet>(&operation.op)) add_set(*set, operation);
  if (const auto* clear = get_if<StatusClear>(&operation.op)) add_clear(*clear, operation);
  if (const auto* seen = outcome<StatusSeen>(operation)) {
    live.insert(seen->holders.begin(), seen->holders.end());
    need_revision(seen->record ? seen->record->revision : 0);
  }
}

void Demands::add_set(const StatusSet& op, const Operation& operation) {
  if (outcome<StaleToken>(operation)) return;
  if (const auto* differs = outcome<RevisionDiffers>(operation)) return need_revision(differs->actual);
  if (op.token) live.insert(*op.token);
  if (op.if_revision) need_revision(*op.if_revision);
}

void Demands::add_clear(const StatusClear& op, const Operation& operation) {
  const auto* cleared = outcome<Cleared>(operation);
  if (const auto* differs = outcome<RevisionDiffers>(operation)) return need_revision(differs->actual);
  if (cleared && !cleared->existed) {
    no_record = true;
  } else {
    any_record = true;
    if (op.if_revision) need_revision(*op.if_revision);
  }
}

struct Unexplained {
  bool token = false;  // somebody saw a hold, or a revision, that nobody was given
  bool revision = false;
};

Unexplained unexplained(const Demands& demands, std::span<const Item> items) {
  auto tokens = demands.live;
  auto revisions = demands.revisions;
  for (const auto& item : items) {
    if (const auto* granted = outcome<Granted>(*item.operation)) tokens.erase(granted->token);
    if (const auto* written = outcome<StatusWritten>(*item.operation)) revisions.erase(written->revision);
  }
  return {!tokens.empty(), !revisions.empty()};
}

bool helps(const Item& item, const Demands& demands, const Unexplained& unexplained) {
  const Operation& operation = *item.operation;
  if (holds_alternative<Acquire>(operation.op)) {
    const auto* granted = outcome<Granted>(operation);
    if (operation.ret && !granted) return false;
    if (demands.any_live || demands.entries) return true;
    if (granted) return demands.live.contains(granted->token);
    return unexplained.token || (demands.families && !demands.live.empty());
  }
  if (const auto token = ended_by(operation)) {
    const auto* stood = outcome<Stood>(operation);
    const bool ends = !stood || stood->yes || holds_alternative<Release>(operation.op);
    // A name that was broken keeps others out, whoever held it.
    const bool blocks = holds_alternative<Break>(operation.op) && demands.any_live;
    return ends && (demands.granted.count(*token) || unexplained.token || blocks);
  }
  if (holds_alternative<StatusSet>(operation.op)) {
    const auto* written = outcome<StatusWritten>(operation);
    if (operation.ret && !written) return false;
    if (unexplained.revision && may_become_lost(get<StatusSet>(operation.op))) return true;
    // A record that is overwritten by one that ends by itself is gone, too.
    return demands.any_record || demands.no_record ||
           (written ? demands.revisions.count(written->revision) > 0 : unexplained.revision);
  }
  if (holds_alternative<StatusClear>(operation.op)) {
    const auto* cleared = outcome<Cleared>(operation);
    return demands.no_record && (!operation.ret || (cleared && cleared->existed));
  }
  return false;
}

}  // namespace

std::vector<bool> LockModel::useful(std::span<const Item> items) {
  // With a job, holds and records depend on each other, so anything may help.
  const bool has_job = std::ranges::any_of(items, [](const Item& item) {
    return holds_alternative<Once>(item.operation->op) || holds_alternative<OnceFinish>(item.operation->op);
  });
  std::vector<bool> useful(items.size(), has_job);
  if (has_job) return useful;
  Demands demands;
  demands.families = std::ranges::any_of(items, may_share_holds);
  for (std::size_t i = 0; i < items.size(); ++i) {
    const bool expires = holds_alternative<Expire>(items[i].operation->op);
    useful[i] = expires || !items[i].is_optional() || items[i].indirect;
    if (useful[i] && !expires) demands.add(*items[i].operation);
  }
  for (bool grew = true; grew;) {
    grew = false;
    const auto missing = unexplained(demands, items);
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (useful[i] || !helps(items[i], demands, missing)) continue;
      useful[i] = grew = true;
      demands.add(*items[i].operation);
    }
  }
  return useful;
}

}  // namespace check
