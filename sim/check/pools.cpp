// Checks that span several names or holders: the names granted from a pool, and the slots of a counted name.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/check/history/drawing.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/models/overlap_index.hpp"

namespace check {

namespace {

NotLinearizable violation(History core, std::string why) {
  auto drawing = draw(core);
  auto key = core.front().key;
  return {std::move(key), std::move(why), std::move(core), std::move(drawing)};
}

OverlapIndex::RequestId request_id_of(const Operation& operation) {
  return {operation.client, operation.start};
}

// The time by which each hold has certainly ended.
class Ends {
 public:
  explicit Ends(const History& history) {
    for (const auto& operation : history) {
      if (const auto* granted = outcome<Granted>(operation))
        requests_[granted->token].insert(request_id_of(operation));
    }
    for (const auto& operation : history) {
      const auto* stood = outcome<Stood>(operation);
      const auto token = token_in<Release, Leave>(operation.op);
      if (!token || !stood || !stood->yes) continue;
      const auto known = at_.try_emplace(*token, *operation.end).first;
      known->second = std::min(known->second, *operation.end);
    }
  }
  // One release ends only a part of a hold that was re-acquired.
  std::int64_t of(Token token) const {
    const auto known = at_.find(token);
    const auto requests = requests_.find(token);
    const bool entered_once = requests != requests_.end() && requests->second.size() == 1;
    return known == at_.end() || !entered_once ? kNever : known->second;
  }

 private:
  std::map<Token, std::set<OverlapIndex::RequestId>> requests_;
  std::map<Token, std::int64_t> at_;
};

// Determines whether a name was certainly free, that is, not held, awaited or blocked.
class FreeNames {
 public:
  explicit FreeNames(const History& history) {
    const Ends ends(history);
    for (const auto& operation : history) {
      const auto* acquire = get_if<Acquire>(&operation.op);
      if (holds_alternative<Once>(operation.op) || holds_alternative<Break>(operation.op) ||
          (acquire && acquire->lock_delay_ms > 0))
        uncertain_.insert(operation.key);
      if (!acquire) continue;
      const auto* granted = outcome<Granted>(operation);
      const auto until = granted ? ends.of(granted->token) : operation.end.value_or(kNever);
      users_[operation.key].add(operation.start, until, request_id_of(operation));
    }
    for (auto& [key, users] : users_) users.finalize();
  }
  bool was_free(const std::string& key, const Operation& during) const {
    if (uncertain_.contains(key)) return false;
    const auto users = users_.find(key);
    return users == users_.end() ||
           !users->second.has_other(during.start, *during.end, request_id_of(during));
  }

 private:
  std::set<std::string> uncertain_;
  std::map<std::string, OverlapIndex> users_;
};

// The operations of one pool request, by granted name.
using PoolGrant = std::map<std::string, const Operation*>;

std::optional<NotLinearizable> check_grant(const PoolGrant& grant, const FreeNames& names) {
  const Operation& first = *grant.begin()->second;
  const auto& acquire = get<Acquire>(first.op);
  History core;
  for (const auto& [key, operation] : grant) core.push_back(*operation);
  const auto client = "client " + std::to_string(first.client);
  if (grant.size() != acquire.any) {
    return violation(std::move(core), client + " requested any " + std::to_string(acquire.any) +
                                          " of a pool but was granted " + std::to_string(grant.size()));
  }
  for (const auto& [key, operation] : grant) {
    if (std::ranges::find(acquire.of, key) == acquire.of.end())
      return violation(std::move(core), client + " was granted " + key + ", which is not in its pool");
  }
  if (outcome<Granted>(first)->entries() > 1) return std::nullopt;
  const std::string* passed_over = nullptr;
  for (const auto& name : acquire.of) {
    if (passed_over && grant.contains(name)) {
      return violation(std::move(core), client + " was granted " + name + ", although " + *passed_over +
                                            " comes earlier in its pool and was free the whole time");
    }
    if (!passed_over && !grant.contains(name) && names.was_free(name, first)) passed_over = &name;
  }
  return std::nullopt;
}

// The interval in which a client certainly had a slot.
struct Use {
  std::int64_t from;
  std::int64_t until;
  const Operation* grant;
};

}  // namespace

std::optional<NotLinearizable> check_pools(const History& history) {
  std::map<std::pair<OverlapIndex::RequestId, Token>, PoolGrant> grants;
  for (const auto& operation : history) {
    const auto* acquire = get_if<Acquire>(&operation.op);
    const auto* granted = outcome<Granted>(operation);
    if (acquire && granted && acquire->any > 0)
      grants[{request_id_of(operation), granted->token}].emplace(operation.key, &operation);
  }
  if (grants.empty()) return std::nullopt;
  const FreeNames names(history);
  for (const auto& [request, grant] : grants) {
    if (auto found = check_grant(grant, names)) return found;
  }
  return std::nullopt;
}

std::optional<NotLinearizable> check_slots(const History& history) {
  const bool any = std::ranges::any_of(history, [](const Operation& operation) {
    const auto* granted = outcome<Granted>(operation);
    return granted && granted->slot();
  });
  if (!any) return std::nullopt;
  std::map<Token, std::int64_t> may_end;
  for (const auto& operation : history) {
    // The holder of a broken hold keeps its slot until it learns of the break.
    const auto* broken = get_if<Break>(&operation.op);
    const auto token = token_in<Release, Leave, Break, Expire>(operation.op);
    if (!token || (broken && !broken->now)) continue;
    const auto known = may_end.try_emplace(*token, operation.start).first;
    known->second = std::min(known->second, operation.start);
  }
  std::map<std::pair<std::string, std::uint64_t>, std::vector<Use>> slots;
  for (const auto& operation : history) {
    const auto* granted = outcome<Granted>(operation);
    if (!granted || !granted->slot()) continue;
    if (*granted->slot() >= get<Acquire>(operation.op).limit) {
      return violation({operation}, "client " + std::to_string(operation.client) + " has slot " +
                                        std::to_string(*granted->slot()) + " of " + operation.key +
                                        ", whose limit is " +
                                        std::to_string(get<Acquire>(operation.op).limit));
    }
    const auto end = may_end.find(granted->token);
    const auto until = end == may_end.end() ? kNever : end->second;
    slots[{operation.key, *granted->slot()}].push_back({*operation.end, until, &operation});
  }
  for (auto& [slot, uses] : slots) {
    std::ranges::sort(uses, {}, &Use::from);
    const Use* last = nullptr;  // the use so far that ends last
    for (const auto& use : uses) {
      if (last && last->until > use.from && use.until > use.from &&
          outcome<Granted>(*last->grant)->token != outcome<Granted>(*use.grant)->token) {
        return violation({*last->grant, *use.grant},
                         "slot " + std::to_string(slot.second) + " of " + slot.first + " is held by client " +
                             std::to_string(last->grant->client) + " and by client " +
                             std::to_string(use.grant->client) + " at the same time");
      }
      if (!last || use.until > last->until) last = &use;
    }
  }
  return std::nullopt;
}

}  // namespace check
