#include "cli/lockctl/args/lifetime_flags.hpp"

#include "cli/lockctl/args/values.hpp"

namespace lockctl {
namespace {

constexpr std::uint32_t kLifetimeDaysMax = 36500;

}  // namespace

void LifetimeFlags::declare(Flags& flags, const char* about) {
  flags.value("--days", days_, "N", about);
  flags.value("-t,--lasts,--ttl", lasts_, "DURATION", "Same as --days, but as a duration such as 90d");
}

std::optional<std::chrono::milliseconds> LifetimeFlags::read() const {
  if (days_ && !lasts_.empty()) throw UsageError("--days and --lasts cannot be used together");
  if (days_)
    return std::chrono::days(
        read_number<std::uint32_t>("--days", std::to_string(*days_), 1, kLifetimeDaysMax));
  if (lasts_.empty()) return std::nullopt;
  const auto lifetime = std::chrono::floor<std::chrono::milliseconds>(read_duration("--lasts", lasts_));
  if (lifetime <= lifetime.zero()) throw UsageError("--lasts: must be at least 1ms");
  return lifetime;
}

std::chrono::days LifetimeFlags::read_days(int otherwise) const {
  const auto lifetime = read().value_or(std::chrono::days(otherwise));
  const auto days = std::chrono::floor<std::chrono::days>(lifetime);
  if (days != lifetime) throw UsageError("--lasts: must be a whole number of days, not " + lasts_);
  return days;
}

}  // namespace lockctl
