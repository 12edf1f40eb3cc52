#include "cli/lockctl/bench/samples.hpp"

#include <algorithm>

namespace lockctl {
namespace {

constexpr int kSlots = 100;
constexpr std::size_t kKeptOfSlot = 4096;
// A shorter gap may be one slow write.
constexpr base::Duration kStallMin = std::chrono::milliseconds(100);

}  // namespace

void Latencies::add(base::Duration latency) {
  const auto us = static_cast<float>(latency.count()) / 1000.0f;
  ++count_;
  if (kept_.size() < kept_max_) return kept_.push_back(us);
  if (const auto place = random_.below(count_); place < kept_max_) kept_[place] = us;
}

void Latencies::sort() {
  std::ranges::sort(kept_);
}

void Course::begin(base::Instant now, base::Duration length) {
  began_ = last_ = now;
  slot_ = std::max(base::Duration(1), length / kSlots);
  slots_.assign(kSlots, Latencies(kKeptOfSlot));
}

void Course::add(base::Instant now, base::Duration latency) {
  const auto slot = static_cast<std::size_t>((now - began_) / slot_);
  if (slot >= slots_.size()) return;
  slots_[slot].add(latency);
  if (now - last_ >= kStallMin) gaps_.push_back({last_, now - last_});
  last_ = now;
  fastest_ = std::min(fastest_.value_or(latency), latency);
}

std::vector<Course::Stall> Course::stalls() const {
  auto stalls = gaps_;
  stalls.push_back({last_, began_ + slot_ * kSlots - last_});
  const auto least = std::max(kStallMin, 4 * fastest_.value_or(base::Duration(0)));
  std::erase_if(stalls, [&](const Stall& stall) { return stall.length < least; });
  return stalls;
}

void Samples::add(base::Instant now, base::Duration whole, base::Duration first) {
  if (!stopping) ++finished_in_time;
  pair.add(whole);
  acquire.add(first);
  course.add(now, whole);
}

}  // namespace lockctl
