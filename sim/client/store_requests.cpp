#include "sim/client/store_requests.hpp"

#include <utility>

namespace sim {

namespace {

// These are the longest delays of a message, and of the last byte of an upload.
constexpr std::int64_t kStoreMessageNs = 5'000'000;
constexpr std::int64_t kLastByteNs = 400'000'000;

}  // namespace

Time StoreRequests::arrival_within(std::int64_t longest_ns) {
  return machine_.now() + Duration(machine_.random.between(kStoreMessageNs / 10, longest_ns));
}

StoreRequests::Number StoreRequests::send(Upload upload) {
  const auto arrival = arrival_within(upload.step == Step::begin ? kStoreMessageNs : kLastByteNs);
  in_flight_.emplace(++last_, std::move(upload));
  machine_.world.queue.push(arrival,
                            {.kind = EventKind::store_request, .detail = machine_.place, .id = last_});
  return last_;
}

std::optional<bool> StoreRequests::accepted(Number request) const {
  const auto reply = replies_.find(request);
  return reply == replies_.end() ? std::nullopt : std::optional(reply->second);
}

void StoreRequests::on_arrival(Number request) {
  const auto node = in_flight_.extract(request);
  const auto& upload = node.mapped();
  auto& store = machine_.world.store;
  const bool accepted = upload.step == Step::begin ? store.begin(upload.object, upload.token, upload.read_at)
                                                   : store.commit(upload.object, upload.token);
  if (!machine_.protocol) return;
  machine_.world.queue.push(arrival_within(kStoreMessageNs), {.kind = EventKind::store_reply,
                                                              .actor = machine_.place,
                                                              .epoch = machine_.epoch,
                                                              .detail = accepted ? 1u : 0u,
                                                              .id = request});
}

}  // namespace sim
