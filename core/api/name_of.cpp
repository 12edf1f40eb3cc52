#include <set>

#include "core/api/command.hpp"
#include "core/api/event.hpp"
#include "core/api/reply.hpp"
#include "core/base/overload.hpp"

namespace lock {

const char* name_of(const Operation& operation) {
  return base::tag_name(operation);
}

std::vector<std::string> names_in(const Operation& operation) {
  using Names = std::vector<std::string>;
  return base::visit(base::Overload{
                        [](const Acquire& o) {
                          Names names;
                          for (const Wanted& wanted : o.locks) names.push_back(wanted.name);
                          return names;
                        },
                        [](const Transaction& o) {
                          Names names;
                          for (const KeyRead& read : o.keys) names.push_back(scoped(read.key));
                          for (const RangeRead& read : o.ranges) names.push_back(scoped(read.range.first));
                          for (const KeyWrite& write : o.writes) names.push_back(scoped(key_of(write)));
                          for (const KeyIs& wanted : o.values) names.push_back(scoped(wanted.key));
                          return names;
                        },
                        [](const auto& o) { return o.name.empty() ? Names() : Names{o.name}; },
                    },
                    operation);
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

std::string name_in(const Operation& operation) {
  return base::visit(base::Overload{
                        [](const Acquire& o) { return o.locks.empty() ? std::string() : o.locks[0].name; },
                        [&](const Transaction&) {
                          auto names = names_in(operation);
                          return names.empty() ? std::string() : std::move(names.front());
                        },
                        [](const auto& o) { return o.name; },
                    },
                    operation);
}

std::string name_in(const Query& query) {
  return base::visit(
      [](const auto& q) {
        if constexpr (requires { q.range; })
          return scoped(q.range.first);
        else if constexpr (requires { q.name; })
          return q.name;
        else
          return std::string();
      },
      query);
}

std::string name_in(const Request& request) {
  if (const auto* command = base::get_if<Sequenced>(base::get_if<Command>(&request)))
    return name_in(command->operation);
  const auto* query = base::get_if<Query>(&request);
  return query == nullptr ? std::string() : name_in(*query);
}

bool is_of_prefix(const Watch& watch) {
  return !is_scoped(watch.name) && (watch.name.empty() || watch.name.back() == '/');
}

KeyRange watched_names(std::string_view watched) {
  const bool is_prefix = watched.empty() || watched == kKeyScope || watched.back() == '/';
  return is_prefix ? beginning_with(std::string(watched)) : only(std::string(watched));
}

const char* name_of(const Event& event) {
  return base::tag_name(event);
}

const char* name_of(const Reply& reply) {
  return base::tag_name(reply);
}

}  // namespace lock
