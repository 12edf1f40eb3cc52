#include "sim/client/key_history.hpp"

#include "core/history/history_keys.hpp"

namespace sim {

namespace {

bool is_key_question(const client::Question& request) {
  if (const auto* operation = base::get_if<lock::Operation>(&request))
    return base::holds_alternative<lock::Transaction>(*operation);
  const auto* query = base::get_if<lock::Query>(&request);
  return query && is_for_keys(*query);
}

using ValuesByRevision = std::map<std::pair<std::string, lock::Revision>, base::Bytes>;

ValuesByRevision values_read(const std::map<std::uint64_t, KeyCall>& calls) {
  ValuesByRevision values;
  for (const auto& [number, call] : calls) {
    const auto& reply = call.recorded.reply;
    const auto* found = reply ? base::get_if<lock::Keys>(&*reply) : nullptr;
    if (!found || base::get<lock::GetKeys>(base::get<lock::Query>(call.recorded.question)).without_values)
      continue;
    for (const auto& view : found->keys) values[{view.key, view.revision}] = view.value;
  }
  return values;
}

// A history has no revisions, but a key that has a revision also has the value that was read with it. The
// reverse is false, so a conflict is left as it is.
void add_implied_values(client::Recorded& recorded, const ValuesByRevision& values) {
  auto* operation = base::get_if<lock::Operation>(&recorded.question);
  if (!operation || (recorded.reply && base::holds_alternative<lock::Conflict>(*recorded.reply))) return;
  auto& transaction = base::get<lock::Transaction>(*operation);
  for (const auto& [key, revision, absent_since] : transaction.keys) {
    const auto known = values.find({key, revision});
    if (known != values.end()) transaction.values.push_back({key, known->second});
  }
}

}  // namespace

bool is_for_keys(const lock::Query& query) {
  const auto* watch = base::get_if<lock::Watch>(&query);
  return watch ? lock::is_scoped(watch->name) : base::holds_alternative<lock::GetKeys>(query);
}

void KeyHistory::begin(std::uint64_t number, std::uint64_t client, const client::Question& request, Time now,
                       lock::Consistency consistency) {
  if (is_key_question(request)) calls_[number] = {{client, request, now.count(), {}, {}}, consistency};
}

void KeyHistory::noticed(std::uint64_t number, const lock::Reply& reply, Time now) {
  if (const auto call = calls_.find(number); call != calls_.end())
    call->second.notices.emplace_back(now, reply);
}

void KeyHistory::finish(std::uint64_t number, const client::Finished& finished, Time now) {
  const auto found = calls_.find(number);
  if (found == calls_.end()) return;
  auto& call = found->second;
  call.sequence = finished.sequence;
  call.timed_out = base::holds_alternative<client::TimedOut>(finished.outcome);
  if (const auto* reply = base::get_if<lock::Reply>(&finished.outcome)) {
    call.recorded.end_ns = now.count();
    call.recorded.reply = *reply;
  }
}

std::string KeyHistory::text() const {
  const auto values = values_read(calls_);
  std::string text;
  for (const auto& [number, call] : calls_) {
    if (call.timed_out || call.consistency == lock::Consistency::stale) continue;
    auto recorded = call.recorded;
    add_implied_values(recorded, values);
    for (const auto& line : client::transaction_lines(recorded)) text += line + "\n";
  }
  return text;
}

}  // namespace sim
