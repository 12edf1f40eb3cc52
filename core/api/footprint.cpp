#include "core/api/footprint.hpp"

#include <set>
#include <utility>

#include "core/base/overload.hpp"

namespace lock {
namespace {

using Uses = std::vector<Use>;

Use use_of_keys(const KeyRange& keys, bool is_charged) {
  return {scoped(keys.first), Right::see, is_charged, scoped(keys), pattern_of(keys)};
}

// A condition needs the right to see, because a conflict reveals what was written.
Uses uses_of(const Transaction& transaction) {
  Uses uses;
  for (const KeyRead& read : transaction.keys) uses.push_back({scoped(read.key), Right::see});
  for (const RangeRead& read : transaction.ranges) uses.push_back(use_of_keys(read.range, false));
  for (const KeyWrite& write : transaction.writes)
    uses.push_back({scoped(key_of(write)), Right::write, true});
  for (const KeyIs& wanted : transaction.values) uses.push_back({scoped(wanted.key), Right::see});
  return uses;
}

Uses uses_of(const Acquire& acquire) {
  Uses uses;
  uses.reserve(acquire.locks.size());
  for (const Wanted& wanted : acquire.locks) uses.push_back({wanted.name, Right::lock, true});
  return uses;
}

Uses uses_of(const ChangePool& change) {
  Uses uses{{change.pool, Right::write, true}};
  for (const auto& member : change.members) uses.push_back({member, Right::write, true});
  return uses;
}

Use use_of(const Watch& watch) {
  Use use{watch.name, Right::see, true};
  if (is_scoped(watch.name)) {
    use.range = watched_names(watch.name);
    use.pattern = pattern_of(watched_keys(watch.name));
    use.needs_owner = !watch.accepts_part;
  } else if (is_watched_prefix(watch.name)) {
    use.range = watched_names(watch.name);
    use.pattern = watch.name + "*";
    use.needs_owner = false;
  }
  return use;
}

// The entries of a name stay in the groups that have written them.
Use use_of(const GetAudit& audit) {
  return {audit.name, Right::see, true, audit.name.empty() ? std::optional(KeyRange()) : std::nullopt,
          "*",        false};
}

}  // namespace

// There are no default cases, so that a new request does not compile until it is listed.
std::vector<Use> footprint_of(const Operation& operation) {
  const auto one = [](const std::string& name, std::optional<Right> right = {}, bool is_charged = false) {
    return name.empty() ? Uses() : Uses{{name, right, is_charged}};
  };
  return base::visit(base::Overload{
                         [](const Acquire& o) { return uses_of(o); },
                         [](const Transaction& o) { return uses_of(o); },
                         [](const ChangePool& o) { return uses_of(o); },
                         [&](const RemoveJob& o) { return one(o.name, Right::write, true); },
                         [&](const PauseJob& o) { return one(o.name, Right::write, true); },
                         [&](const ReportRun& o) { return one(o.name, Right::write, true); },
                         [&](const Once& o) { return one(o.name, Right::lock, true); },
                         [&](const SetStatus& o) { return one(o.name, Right::write, true); },
                         [&](const ClearStatus& o) { return one(o.name, Right::write, true); },
                         [&](const Break& o) { return one(o.name, Right::break_holds); },
                         [&](const Release& o) { return one(o.name); },
                         [&](const Renew& o) { return one(o.name); },
                         [&](const Cancel& o) { return one(o.name); },
                         [&](const Leave& o) { return one(o.name); },
                         [&](const Downgrade& o) { return one(o.name); },
                         [&](const FinishOnce& o) { return one(o.name); },
                     },
                     operation);
}

std::optional<Use> footprint_of(const Query& query) {
  using Found = std::optional<Use>;
  const auto one = [](const std::string& name) { return Found({name, Right::see, true}); };
  return base::visit(base::Overload{
                         [&](const GetStatus& q) { return one(q.name); },
                         [&](const WaitStatus& q) { return one(q.name); },
                         [&](const CheckHold& q) { return one(q.name); },
                         [](const GetEntries& q) { return Found(Use{q.name}); },
                         [](const GetKeys& q) { return Found(use_of_keys(q.range, true)); },
                         [](const Watch& q) { return Found(use_of(q)); },
                         [](const GetAudit& q) { return Found(use_of(q)); },
                         // A listing omits the names that its caller may not see.
                         [](const List& q) {
                           return Found({q.prefix, {}, true, beginning_with(q.prefix), {}, false});
                         },
                         [](const GetHealth&) { return Found(); },
                         [](const GetSettings&) { return Found(); },
                         [](const GetPolicy&) { return Found(); },
                         [](const GetGroups&) { return Found(); },
                         [](const GetBackup&) { return Found(); },
                     },
                     query);
}

std::string name_in(const Operation& operation) {
  auto uses = footprint_of(operation);
  return uses.empty() ? std::string() : std::move(uses.front().name);
}

std::string name_in(const Query& query) {
  auto use = footprint_of(query);
  return use && use->needs_owner ? std::move(use->name) : std::string();
}

std::string name_in(const Request& request) {
  if (const auto* command = base::get_if<Sequenced>(base::get_if<Command>(&request)))
    return name_in(command->operation);
  const auto* query = base::get_if<Query>(&request);
  return query == nullptr ? std::string() : name_in(*query);
}

std::vector<std::string> names_in(const Operation& operation) {
  std::vector<std::string> names;
  for (Use& use : footprint_of(operation)) names.push_back(std::move(use.name));
  return names;
}

std::vector<SessionId> sessions_in(const Operation& operation) {
  const auto* transaction = base::get_if<Transaction>(&operation);
  if (transaction == nullptr) return {};
  std::set<SessionId> sessions;
  for (const KeyWrite& write : transaction->writes) {
    const auto* put = base::get_if<PutKey>(&write);
    if (put != nullptr && put->session) sessions.insert(put->session);
  }
  return {sessions.begin(), sessions.end()};
}

bool is_watched_prefix(std::string_view name) {
  return name.empty() || name == kKeyScope || name.back() == '/';
}

KeyRange watched_names(std::string_view watched) {
  return is_watched_prefix(watched) ? beginning_with(std::string(watched)) : only(std::string(watched));
}

}  // namespace lock
