#include "core/node/writes/large_requests.hpp"

namespace node {
namespace {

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

}  // namespace

void LargeRequests::on_appended(raft::Index entry, const std::vector<lock::Command>& commands) {
  for (std::size_t i = 0; i < commands.size(); ++i) {
    const auto* request = base::get_if<lock::Sequenced>(&commands[i]);
    if (request != nullptr && value_bytes(request->operation) >= bytes_min_)
      requests_.try_emplace({request->session, request->sequence}, Place{entry, i}, *request);
  }
}

void LargeRequests::on_applied(raft::Index entry) {
  std::erase_if(requests_, [&](const auto& request) { return request.second.first.entry <= entry; });
}

std::optional<LargeRequests::Place> LargeRequests::find_copy(const lock::Sequenced& request) const {
  const auto found = requests_.find({request.session, request.sequence});
  if (found == requests_.end()) return std::nullopt;
  auto [place, first] = found->second;
  first.acknowledged = request.acknowledged;
  return first == request ? std::optional(place) : std::nullopt;
}

}  // namespace node
