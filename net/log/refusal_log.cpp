#include "net/log/refusal_log.hpp"

#include <chrono>
#include <utility>

namespace net {

namespace {

constexpr std::chrono::seconds kSummaryInterval{10};
// An unauthenticated client controls part of a reason's text.
constexpr std::size_t kReasonsMax = 32;
constexpr const char* kOtherReasons = "various reasons";

}  // namespace

void RefusalLog::add(const std::string& remote, const std::string& why) {
  if (reasons_.empty()) schedule_summary();
  const bool is_known = reasons_.contains(why);
  if (is_known || reasons_.size() >= kReasonsMax) {
    auto& repeated = reasons_[is_known ? why : kOtherReasons];
    ++repeated.count;
    repeated.last = remote;
    return;
  }
  reasons_.emplace(why, Repeated{});
  log_.event("closed connection from " + remote + ": " + why);
}

void RefusalLog::schedule_summary() {
  timer_.start(kSummaryInterval, [this] { log_summary(); });
}

// A recurring reason stays in the map, so that it is not logged as new.
void RefusalLog::log_summary() {
  std::erase_if(reasons_, [](const auto& entry) { return entry.second.count == 0; });
  for (auto& [why, repeated] : reasons_) {
    log_.event("closed " + std::to_string(repeated.count) + " more in the last 10s, most recently from " +
               repeated.last + ": " + why);
    repeated = {};
  }
  if (!reasons_.empty()) schedule_summary();
}

}  // namespace net
