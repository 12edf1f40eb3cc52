#include "core/client/fit.hpp"

#include "core/api/memory.hpp"

namespace client {

namespace {

template <class... Replies>
bool is_one_of(const lock::Reply& reply, lock::OneOf<Replies...> = {}) {
  return (base::holds_alternative<Replies>(reply) || ...);
}

bool is_reply_to(const auto& request, const lock::Reply& reply) {
  const auto is_listed = [&]<class T>(const T&) { return is_one_of(reply, typename T::Replies{}); };
  return is_one_of<lock::Refused>(reply) || base::visit(is_listed, request);
}

}  // namespace

bool fits(const lock::Operation& operation, const lock::Reply& reply) {
  return is_one_of<lock::SessionExpired, lock::StaleSequence>(reply) || is_reply_to(operation, reply);
}

bool fits(const lock::Query& query, const lock::Reply& reply) {
  return is_reply_to(query, reply);
}

bool fits(const lock::Admin& request, const lock::Reply& reply) {
  return is_reply_to(request, reply);
}

std::vector<std::string> names_of(const lock::Operation& operation) {
  std::vector<std::string> names;
  if (const auto* acquire = base::get_if<lock::Acquire>(&operation)) {
    for (const auto& wanted : acquire->locks) names.push_back(wanted.name);
  } else if (const auto* once = base::get_if<lock::Once>(&operation)) {
    names.push_back(once->name);
  }
  return names;
}

std::vector<std::string> names_granted(const lock::Operation& operation,
                                       const std::vector<std::string>& told) {
  return told.empty() ? names_of(operation) : told;
}

bool only_asks(const lock::Admin& request) {
  return base::holds_alternative<lock::GetMembers>(request) ||
         base::holds_alternative<lock::GetMetrics>(request) ||
         base::holds_alternative<lock::AskRedisPort>(request);
}

static_assert(base::kLevelNewest == base::kLevelSeventh, "check a new level against these two functions");
bool may_precede_hello(const lock::Query& query) {
  constexpr std::size_t kBytesMax = 4096;
  const bool is_known =
      base::holds_alternative<lock::GetEntries>(query) || base::holds_alternative<lock::CheckHold>(query) ||
      base::holds_alternative<lock::GetStatus>(query) || base::holds_alternative<lock::GetKeys>(query);
  return is_known && lock::memory_of(query) <= kBytesMax;
}

bool is_complete_at_baseline(const lock::Reply& reply) {
  if (const auto* view = base::get_if<lock::NameView>(&reply)) return !view->job;
  return is_one_of<lock::EntryList, lock::NotHeld, lock::HoldStands, lock::Keys>(reply);
}

std::size_t memory_of(const Question& question) {
  if (const auto* operation = base::get_if<lock::Operation>(&question)) return lock::memory_of(*operation);
  const auto* query = base::get_if<lock::Query>(&question);
  return query != nullptr ? lock::memory_of(*query) : sizeof(question);
}

}  // namespace client
