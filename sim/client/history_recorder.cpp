#include "sim/client/history_recorder.hpp"

#include <algorithm>
#include <utility>

#include "core/api/footprint.hpp"
#include "core/base/check.hpp"
#include "sim/check/history/history_file.hpp"

namespace sim {

namespace {

bool is_modeled(const std::string& name) {
  return !name.ends_with(History::kUnmodeledSuffix) && lock::check_name(name).ok();
}

bool is_modeled(const client::Recorded& recorded) {
  if (recorded.left) return is_modeled(recorded.left->names.front());
  if (const auto* query = base::get_if<lock::Query>(&recorded.question))
    return is_modeled(lock::name_in(*query));
  const auto* operation = base::get_if<lock::Operation>(&recorded.question);
  return operation && is_modeled(lock::name_in(*operation));
}

}  // namespace

std::uint64_t History::new_client(const std::string& name) {
  names_.push_back(name);
  return names_.size();
}

OperationNumber History::begin(std::uint64_t client, client::Question question, Time now,
                               lock::Consistency consistency, std::optional<client::Grant> left) {
  open_.emplace(++last_, client::Recorded{client, std::move(question), now.count(), std::nullopt,
                                          std::nullopt, std::move(left)});
  if (consistency == lock::Consistency::stale) stale_.insert(last_);
  return last_;
}

std::uint64_t History::renumber(OperationNumber operation) {
  auto& client = open_.at(operation).client;
  return client = new_client(std::string(name_of(client)));
}

void History::asked_by(OperationNumber operation, const client::Asker& asker) {
  if (const auto open = open_.find(operation); open != open_.end()) open->second.asker = asker;
}

void History::queued(OperationNumber operation, Time now) {
  queued_.try_emplace(operation, now);
}

void History::withdrawn(lock::SessionId session) {
  for (const auto& [number, recorded] : open_) {
    if (recorded.asker && recorded.asker->session == session) queued_[number].reset();
  }
}

bool History::finish(OperationNumber number, const client::Finished& finished, Time now, Unwanted unwanted) {
  const auto node = open_.extract(number);
  CHECK(node);
  auto recorded = node.mapped();
  const bool stale = stale_.erase(number) != 0;
  const auto stood = queued_.extract(number);
  const auto* reply = finished.undone ? nullptr : base::get_if<lock::Reply>(&finished.outcome);
  // A waiter's status read may show another name of its request.
  if (const auto* view = base::get_if<lock::NameView>(reply))
    recorded.question = lock::Query(lock::GetStatus{view->name});
  if (reply != nullptr && stood && stood.mapped()) recorded.queued_ns = stood.mapped()->count();
  if (concerns_pinned_entry(recorded, reply)) return true;
  if (!stale || !base::holds_alternative<lock::Query>(recorded.question)) {
    const LateGrant late{unwanted.granted.count(), unwanted.may_be_over};
    return record(std::move(recorded), finished, now.count(), late) || finished.undone;
  }
  if (reply == nullptr) return base::holds_alternative<client::TimedOut>(finished.outcome);
  recorded.end_ns = now.count();
  recorded.reply = *reply;
  if (const auto line = client::history_line(recorded); line && is_modeled(recorded)) {
    stale_lines_ += *line + "\n";
    tell(*line, " (stale)");
  }
  return true;
}

// A history does not show which entry a release names, so it cannot explain why one has found none.
bool History::concerns_pinned_entry(const client::Recorded& call, const lock::Reply* reply) {
  const auto* operation = base::get_if<lock::Operation>(&call.question);
  const auto* acquire = base::get_if<lock::Acquire>(operation);
  const auto* granted = base::get_if<lock::Granted>(reply);
  if (acquire && acquire->terms.is_pinned && acquire->detached && granted) pinned_.insert(granted->token);
  const auto* release = base::get_if<lock::Release>(operation);
  return release && base::get_if<lock::NotHeld>(reply) && pinned_.contains(release->token);
}

void History::add_expiry(std::uint64_t client, const std::string& name, lock::Token token,
                         std::int64_t start_ns, bool closed) {
  if (is_modeled(name)) add(client::expiry_line(client, name, token, start_ns, closed));
}

void History::expire_at(std::uint64_t client, const std::string& name, lock::Token token, Time deadline) {
  auto& known = deadlines_[{client, name, token}];
  known = std::max(known, deadline);
}

std::string History::text() const {
  std::string text = lines_;
  auto count = line_count_;
  for (const auto& [number, recorded] : open_) {
    if (stale_.contains(number) || !is_modeled(recorded)) continue;
    for (const auto& line : client::history_lines(recorded, count + 1)) {
      text += line + "\n";
      ++count;
    }
  }
  for (const auto& [hold, deadline] : deadlines_) {
    const auto& [client, name, token] = hold;
    text += client::expiry_line(client, name, token, deadline.count()) + "\n";
  }
  return text;
}

void History::add(const client::Recorded& recorded) {
  if (!is_modeled(recorded)) return;
  for (const auto& line : client::history_lines(recorded, line_count_ + 1)) add(line);
}

void History::add(const std::string& line) {
  lines_ += line + "\n";
  ++line_count_;
  tell(line, "");
}

void History::tell(const std::string& line, const char* remark) {
  if (!trace_.on()) return;
  const auto parsed = check::parse_json(line, "history");
  CHECK(parsed.ok() && parsed.value().size() == 1);
  const auto& operation = parsed.value().front();
  const bool expiry = holds_alternative<check::Expire>(operation.op);
  const auto outcome = expiry ? "" : " -> " + (operation.ret ? check::describe(operation.ret) : "unknown");
  trace_.line(queue_.now(), name_of(operation.client) + "  " + operation.key + "  " +
                                check::describe(operation.op) + outcome + remark);
}

}  // namespace sim
