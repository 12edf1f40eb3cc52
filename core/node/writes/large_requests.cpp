#include "core/node/writes/large_requests.hpp"

#include <cstdint>

namespace node {
namespace {

// A reply is kept for this many entries. A link that needs this carries few of them until the retry.
constexpr std::uint64_t kRepliesKeptForEntries = 32;

// None of the operations that have values waits in a queue, so each has exactly one reply.
std::size_t value_bytes(const lock::Operation& operation) {
  if (const auto* status = base::get_if<lock::SetStatus>(&operation)) return status->value.size();
  if (const auto* outcome = base::get_if<lock::FinishOnce>(&operation)) return outcome->output.size();
  const auto* transaction = base::get_if<lock::Transaction>(&operation);
  if (transaction == nullptr) return 0;
  std::size_t bytes = 0;
  for (const auto& write : transaction->writes) {
    if (const auto* put = base::get_if<lock::PutKey>(&write)) bytes += put->value.size();
  }
  return bytes;
}

bool is_final_success(const lock::Answer& answer) {
  const auto& reply = answer.reply;
  return answer.posted.empty() && (base::holds_alternative<lock::Committed>(reply) ||
                                   base::holds_alternative<lock::StatusSet>(reply) ||
                                   base::holds_alternative<lock::OnceFinished>(reply));
}

}  // namespace

void LargeRequests::on_appended(raft::Index entry, const lock::CommandRefs& commands) {
  for (std::size_t i = 0; i < commands.size(); ++i) {
    const auto* request = base::get_if<lock::Sequenced>(commands[i]);
    if (request != nullptr && value_bytes(request->operation) >= bytes_min_)
      copies_.try_emplace({request->session, request->sequence}, Copy{*request, entry, i});
  }
}

void LargeRequests::on_applied(raft::Index entry, const std::vector<lock::Answer>& answers) {
  if (copies_.empty()) return;
  for (const auto& answer : answers) {
    const auto found = copies_.find({answer.session, answer.sequence});
    if (found == copies_.end()) continue;
    Copy& copy = found->second;
    if (copy.entry == entry && answer.command == copy.command && is_final_success(answer))
      copy.reply = answer.reply;
  }
  std::erase_if(copies_, [&](const auto& each) {
    const Copy& copy = each.second;
    return copy.entry.value + (copy.reply ? kRepliesKeptForEntries : 0) <= entry.value;
  });
}

const LargeRequests::Copy* LargeRequests::find(const lock::Sequenced& request) const {
  const auto found = copies_.find({request.session, request.sequence});
  if (found == copies_.end()) return nullptr;
  auto first = found->second.request;
  first.acknowledged = request.acknowledged;
  first.passed = request.passed;
  return first == request ? &found->second : nullptr;
}

}  // namespace node
