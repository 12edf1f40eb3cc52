#include "net/log/refusal_log.hpp"

#include <chrono>
#include <utility>

namespace net {

namespace {

constexpr std::chrono::seconds kSummaryInterval{10};
// A client controls part of a reason's text. Further reasons and accounts are counted together.
constexpr std::size_t kReasonsMax = 32;
constexpr std::size_t kAccountsMax = 32;
constexpr const char* kOthers = "*";

std::string client_at(const std::string& account, const std::string& origin) {
  return account.empty() ? origin : account + " at " + origin;
}

}  // namespace

void RefusalLog::add_request(const std::string& account, const std::string& origin, const std::string& why) {
  add(account, why, "refused a request from " + client_at(account, origin) + ": " + why);
}

void RefusalLog::add_connection(const std::string& account, const std::string& origin,
                                const std::string& why) {
  add(account, why, "closed connection from " + client_at(account, origin) + ": " + why);
}

void RefusalLog::add(const std::string& account, const std::string& why, std::string line) {
  if (accounts_.empty()) schedule_summary();
  auto& reasons =
      accounts_[accounts_.contains(account) || accounts_.size() < kAccountsMax ? account : kOthers];
  const bool is_known = reasons.contains(why);
  if (!is_known && reasons.size() < kReasonsMax) {
    reasons.emplace(why, Repeated{});
    return log_.event(line);
  }
  auto& repeated = reasons[is_known ? why : kOthers];
  ++repeated.count;
  repeated.last = std::move(line);
}

void RefusalLog::schedule_summary() {
  timer_.start(kSummaryInterval, [this] { log_summary(); });
}

// A recurring reason stays in the map, so that it is not logged as new.
void RefusalLog::log_summary() {
  for (auto& [account, reasons] : accounts_) {
    std::erase_if(reasons, [](const auto& entry) { return entry.second.count == 0; });
    for (auto& [why, repeated] : reasons) {
      log_.event(std::to_string(repeated.count) + " more in the last 10s, most recently: " + repeated.last);
      repeated = {};
    }
  }
  std::erase_if(accounts_, [](const auto& entry) { return entry.second.empty(); });
  if (!accounts_.empty()) schedule_summary();
}

}  // namespace net
