#include "sim/machine/processor.hpp"

#include <utility>

#include "core/base/check.hpp"

namespace sim {
namespace {

constexpr Duration kSlice = std::chrono::milliseconds(5);

}  // namespace

Processor::Processor(Queue& queue, Coverage& coverage, ProcessorCosts costs, RandomStream& random)
    : queue_(queue), coverage_(coverage), costs_(std::move(costs)), random_(random) {}

void Processor::take(Event event, std::uint32_t epoch) {
  CHECK(is_slow());
  epoch_ = epoch;
  auto& waiting = event.kind == EventKind::peer_frame ? from_servers_ : from_clients_;
  waiting.push_back(std::move(event));
  if (current_) return count(coverage_, "messages_queued");
  begin();
}

// Requires a message in at least one of the queues.
std::deque<Event>& Processor::next_queue() {
  for (;;) {
    if (servers_left_ > 0) return --servers_left_, from_servers_;
    if (!slice_ends_) {
      slice_ends_ = queue_.now() + kSlice;
      clients_left_ = from_clients_.size();
    }
    if (clients_left_ > 0 && queue_.now() < *slice_ends_) return --clients_left_, from_clients_;
    slice_ends_.reset();
    servers_left_ = from_servers_.size();
  }
}

void Processor::begin() {
  if (from_servers_.empty() && from_clients_.empty()) return;
  auto& waiting = next_queue();
  current_ = std::move(waiting.front());
  waiting.pop_front();
  const bool is_of_peer = current_->kind == EventKind::peer_frame;
  const auto& each_ns = is_of_peer && costs_.peer_message_ns ? costs_.peer_message_ns : costs_.message_ns;
  const auto bytes = is_of_peer ? static_cast<std::int64_t>(current_->bytes.size()) : 0;
  queue_.push(
      queue_.now() + Duration(each_ns ? each_ns->sample(random_) : 0) + costs_.peer_kib * bytes / 1'024,
      {.kind = EventKind::server_turn, .actor = current_->actor, .epoch = epoch_});
}

Event Processor::done() {
  CHECK(current_);
  auto event = std::move(*current_);
  current_.reset();
  begin();
  return event;
}

void Processor::clear() {
  from_servers_.clear();
  from_clients_.clear();
  servers_left_ = clients_left_ = 0;
  slice_ends_.reset();
  current_.reset();
}

}  // namespace sim
