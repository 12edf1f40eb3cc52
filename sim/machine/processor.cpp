#include "sim/machine/processor.hpp"

#include <utility>

#include "core/base/check.hpp"

namespace sim {

Processor::Processor(Queue& queue, Coverage& coverage, ProcessorCosts costs, RandomStream& random)
    : queue_(queue), coverage_(coverage), costs_(std::move(costs)), random_(random) {}

void Processor::take(Event event, std::uint32_t epoch) {
  CHECK(is_slow());
  epoch_ = epoch;
  auto& line = event.kind == EventKind::peer_frame ? from_servers_ : from_clients_;
  line.push_back(std::move(event));
  if (at_) return count(coverage_, "messages_queued");
  begin();
}

void Processor::begin() {
  auto& line = from_servers_.empty() ? from_clients_ : from_servers_;
  if (line.empty()) return;
  at_ = std::move(line.front());
  line.pop_front();
  const bool is_of_peer = at_->kind == EventKind::peer_frame;
  const auto& each_ns = is_of_peer && costs_.peer_message_ns ? costs_.peer_message_ns : costs_.message_ns;
  const auto bytes = is_of_peer ? static_cast<std::int64_t>(at_->bytes.size()) : 0;
  queue_.push(
      queue_.now() + Duration(each_ns ? each_ns->sample(random_) : 0) + costs_.peer_kib * bytes / 1'024,
      {.kind = EventKind::server_turn, .actor = at_->actor, .epoch = epoch_});
}

Event Processor::done() {
  CHECK(at_);
  auto event = std::move(*at_);
  at_.reset();
  begin();
  return event;
}

void Processor::clear() {
  from_servers_.clear();
  from_clients_.clear();
  at_.reset();
}

}  // namespace sim
