#include "core/host/replicas/load.hpp"

#include <algorithm>
#include <utility>

#include "core/api/footprint.hpp"
#include "core/api/split_points.hpp"

namespace host {
namespace {

// An even stride would keep sampling the same ones of clients that alternate.
constexpr std::size_t kStrideFactor = 3;
constexpr std::chrono::milliseconds kIntervalMin{500};
// The smaller side of a split has at least an eighth of the requests.
constexpr std::size_t kLeewayPercent = 75;

}  // namespace

// Renewals and inter-group messages do not count, because they stay when names move.
void Load::count(const lock::Request& request) {
  const bool is_about_names =
      base::holds_alternative<lock::Query>(request) || lock::command_in<lock::Sequenced>(request) != nullptr;
  if (!is_about_names || requests_++ % stride_ != 0) return;
  auto name = lock::name_in(request);
  if (lock::is_scoped(name) || lock::check_name(name)) sample_.push_back(std::move(name));
  if (sample_.size() < samples_max_) return;
  for (std::size_t i = 1; i < samples_max_ / kStrideFactor; ++i)
    sample_[i] = std::move(sample_[i * kStrideFactor]);
  sample_.resize(samples_max_ / kStrideFactor);
  stride_ *= kStrideFactor;
}

const Load::Measurement& Load::measure(base::Instant now) {
  const auto passed = std::chrono::duration_cast<std::chrono::milliseconds>(now - since_);
  if (passed < kIntervalMin) return last_;
  last_.rate = requests_ * 1'000 / static_cast<std::uint64_t>(passed.count());
  last_.key_split_point = find_split_point();
  std::ranges::replace_if(sample_, lock::is_scoped, lock::kKeyScope);
  last_.split_point = find_split_point();
  since_ = now;
  requests_ = 0;
  stride_ = 1;
  sample_ = {};
  return last_;
}

std::string Load::find_split_point() {
  std::ranges::sort(sample_);
  const auto found = lock::split_points(sample_, 2, kLeewayPercent);
  if (found.empty()) return {};
  const auto before = static_cast<std::size_t>(std::ranges::lower_bound(sample_, found[0]) - sample_.begin());
  const auto lesser = std::min(before, sample_.size() - before);
  return lesser * 200 >= sample_.size() * (100 - kLeewayPercent) ? found[0] : std::string();
}

}  // namespace host
