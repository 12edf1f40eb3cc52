#include "cli/raftsim/page/time_axis.hpp"

#include <algorithm>
#include <iterator>

namespace raftsim {

namespace {

// A period ten times as long gets seven more pixels.
int gap(sim::Duration time) {
  int pixels = 4;
  for (auto us = time.count() / 1000; us >= 100; us /= 10) pixels += 7;
  return pixels;
}

}  // namespace

std::string time_text(sim::Time time) {
  const auto micros = std::to_string(1'000'000 + time.count() / 1000 % 1'000'000);
  return std::to_string(time.count() / 1'000'000'000) + "." + micros.substr(1) + "s";
}

TimeAxis::TimeAxis(sim::Time from, sim::Time to) : from_(from), to_(std::max(from, to)) {
  add(from_);
  add(to_);
}

sim::Time TimeAxis::within(sim::Time time) const {
  return std::clamp(time, from_, to_);
}

void TimeAxis::add(sim::Time moment) {
  places_.emplace_back(within(moment), 0);
}

void TimeAxis::add(sim::Time from, sim::Time to, int width) {
  add(from);
  add(to);
  if (within(to) > within(from)) spans_.push_back({within(from), within(to), width});
}

void TimeAxis::lay(int width_min) {
  std::ranges::sort(places_);
  places_.erase(std::unique(places_.begin(), places_.end()), places_.end());
  std::ranges::sort(spans_, {}, &Span::to);
  auto span = spans_.begin();
  for (std::size_t i = 1; i < places_.size(); ++i) {
    auto& [time, x] = places_[i];
    x = places_[i - 1].second + gap(time - places_[i - 1].first);
    for (; span != spans_.end() && span->to == time; ++span) {
      const auto begin = std::ranges::lower_bound(places_, span->from, {}, &std::pair<sim::Time, int>::first);
      x = std::max(x, begin->second + span->width);
    }
  }
  const auto width = places_.back().second;
  if (width == 0 || width >= width_min) return;
  for (auto& place : places_) place.second = static_cast<int>(std::int64_t{place.second} * width_min / width);
}

int TimeAxis::x(sim::Time time) const {
  const auto at = within(time);
  const auto next = std::ranges::lower_bound(places_, at, {}, &std::pair<sim::Time, int>::first);
  if (next->first == at || next == places_.begin()) return next->second;
  const auto& before = *std::prev(next);
  const auto part = (at - before.first).count();
  const auto whole = (next->first - before.first).count();
  // The fraction is in thousandths, because nanoseconds times pixels could overflow.
  const auto thousandths = whole >= 1000 ? part / (whole / 1000) : part * 1000 / whole;
  return before.second +
         static_cast<int>((next->second - before.second) * std::min<std::int64_t>(thousandths, 1000) / 1000);
}

}  // namespace raftsim
