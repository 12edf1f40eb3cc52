// Checks that span several names or holders: the names granted from a pool, and the slots of a counted name.
#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "sim/check/counterexample.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/occupancy.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

// Lines of one pool request, by name.
using PoolLines = std::map<std::string, const Operation*>;

// `denied` has the lines of the names that the request waited for and did not get.
std::optional<NotLinearizable> check_grant(const PoolLines& grant, const PoolLines& denied,
                                           const Occupancy& occupancy) {
  const Operation& first = *grant.begin()->second;
  const auto& acquire = get<Acquire>(first.op);
  History core;
  for (const auto& [key, operation] : grant) core.push_back(*operation);
  const auto client = client_of(first);
  if (grant.size() != acquire.any) {
    return counterexample(std::move(core), client + " requested any " + std::to_string(acquire.any) +
                                               " of a pool but was granted " + std::to_string(grant.size()));
  }
  // A history does not show the members of a pool, their labels or which of them are drained.
  if (is_for_members(acquire)) {
    for (const auto& [key, operation] : grant) {
      if (get<Acquire>(operation->op).mode == Mode::exclusive) continue;
      return counterexample({*operation},
                            client + " was granted the member " + key + ", but not exclusively");
    }
    return std::nullopt;
  }
  for (const auto& [key, operation] : grant) {
    if (std::ranges::find(acquire.of, key) == acquire.of.end())
      return counterexample(std::move(core), client + " was granted " + key + ", which is not in its pool");
  }
  if (is_reentry(first)) return std::nullopt;
  const auto was_available = [&](const std::string& name) {
    const auto line = denied.find(name);
    // Without a line, the mode that was requested for the name is unknown.
    if (line == denied.end()) return occupancy.was_available(name, {}, first, nullptr);
    return occupancy.was_available(name, get<Acquire>(line->second->op), first, line->second);
  };
  const std::string* passed_over = nullptr;
  for (const auto& name : acquire.of) {
    if (passed_over && grant.contains(name)) {
      return counterexample(std::move(core), client + " was granted " + name + ", although " + *passed_over +
                                                 " comes earlier in its pool and was free the whole time");
    }
    if (!passed_over && !grant.contains(name) && was_available(name)) passed_over = &name;
  }
  return std::nullopt;
}

// The grants of one hold, and the operations that may end it or one of its entries.
struct SlotHold {
  std::vector<const Operation*> grants;
  std::vector<const Operation*> endings;
};

// Returns the earliest time at which the entry may end. The leave or lease of another entry does not end it.
std::int64_t earliest_end_of(const Operation& grant, const SlotHold& hold) {
  auto end = kNever;
  for (const auto* ending : hold.endings) {
    const auto is_its_caller = [&](const Operation* other) { return other->client == ending->client; };
    const bool is_of_one_entry =
        token_in<Leave, Expire>(ending->op) && std::ranges::any_of(hold.grants, is_its_caller);
    const bool may_be_own = is_its_caller(&grant) || !grant.asker ||
                            (ending->asker && ending->asker->session == grant.asker->session);
    if (!is_of_one_entry || may_be_own) end = std::min(end, ending->start);
  }
  return end;
}

// The interval in which a client certainly had a slot.
struct Use {
  std::int64_t from;
  std::int64_t until;
  const Operation* grant;
};

}  // namespace

std::optional<NotLinearizable> check_pools(const History& history) {
  using Request = std::tuple<std::uint64_t, std::int64_t, std::int64_t, std::vector<std::string>>;
  // A client may send several requests at once. Their tokens or entry counts differ.
  std::map<std::tuple<Request, Token, std::uint64_t>, PoolLines> grants;
  std::map<Request, PoolLines> denied;
  for (const auto& operation : history) {
    const auto* acquire = get_if<Acquire>(&operation.op);
    if (!acquire || acquire->any == 0 || !operation.ret) continue;
    const Request request(operation.client, operation.start, *operation.end, acquire->of);
    const auto* granted = outcome<Granted>(operation);
    auto& lines = granted ? grants[{request, granted->token, granted->entries()}] : denied[request];
    lines.emplace(operation.key, &operation);
  }
  if (grants.empty()) return std::nullopt;
  const Occupancy occupancy(history);
  for (const auto& [id, grant] : grants) {
    if (auto found = check_grant(grant, denied[std::get<Request>(id)], occupancy)) return found;
  }
  return std::nullopt;
}

std::optional<NotLinearizable> check_slots(const History& history) {
  std::map<Token, SlotHold> holds;
  for (const auto& operation : history) {
    const auto* granted = outcome<Granted>(operation);
    if (granted && granted->slot()) holds[granted->token].grants.push_back(&operation);
  }
  for (const auto& operation : history) {
    // The holder of a broken hold keeps its slot until it learns of the break. Its leave then fails.
    const auto* broken = get_if<Break>(&operation.op);
    const auto token = token_in<Release, Leave, Break, Expire, OnceFinish>(operation.op);
    const auto hold = token ? holds.find(*token) : holds.end();
    if (hold == holds.end() || (broken && !broken->now)) continue;
    if (!has_failed(operation) || holds_alternative<Leave>(operation.op))
      hold->second.endings.push_back(&operation);
  }
  std::map<std::pair<std::string, std::uint64_t>, std::vector<Use>> slots;
  for (const auto& operation : history) {
    const auto* granted = outcome<Granted>(operation);
    if (!granted || !granted->slot()) continue;
    if (*granted->slot() >= get<Acquire>(operation.op).limit) {
      return counterexample({operation}, "client " + std::to_string(operation.client) + " has slot " +
                                             std::to_string(*granted->slot()) + " of " + operation.key +
                                             ", whose limit is " +
                                             std::to_string(get<Acquire>(operation.op).limit));
    }
    const SlotHold& hold = holds.at(granted->token);
    const Operation& first =
        **std::ranges::find_if(hold.grants, [&](const Operation* one) { return one->key == operation.key; });
    if (outcome<Granted>(first)->slot() != granted->slot()) {
      return counterexample({first, operation}, "the hold with token " + std::to_string(granted->token) +
                                                    " has two slots of " + operation.key);
    }
    slots[{operation.key, *granted->slot()}].push_back(
        {*operation.end, earliest_end_of(operation, hold), &operation});
  }
  for (auto& [slot, uses] : slots) {
    std::ranges::sort(uses, {}, &Use::from);
    const Use* last = nullptr;  // the use so far that ends last
    for (const auto& use : uses) {
      if (last && last->until > use.from && use.until > use.from &&
          outcome<Granted>(*last->grant)->token != outcome<Granted>(*use.grant)->token) {
        return counterexample({*last->grant, *use.grant},
                              "slot " + std::to_string(slot.second) + " of " + slot.first +
                                  " is held by client " + std::to_string(last->grant->client) +
                                  " and by client " + std::to_string(use.grant->client) +
                                  " at the same time");
      }
      if (!last || use.until > last->until) last = &use;
    }
  }
  return std::nullopt;
}

}  // namespace check
