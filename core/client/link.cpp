#include "core/client/link.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"

namespace client {

using base::Overload;

Link::Link(const Config& config)
    : config_(config), random_(config.seed, "link"), state_(Down{}), hint_(config.leader) {
  CHECK(!config_.endpoints.empty());
  next_ = static_cast<std::size_t>(random_.below(config_.endpoints.size()));
}

bool Link::up(LinkId link) const {
  return up() && id() == link;
}

bool Link::is(LinkId link) const {
  return base::visit(
      Overload{[](const Down&) { return false; }, [&](const Connecting& c) { return c.id == link; },
               [&](const Up& u) { return u.id == link; }},
      state_);
}

LinkId Link::id() const {
  CHECK(up());
  return base::get<Up>(state_).id;
}

Instant Link::heard() const {
  CHECK(up());
  return base::get<Up>(state_).heard;
}

void Link::prefer(std::string server) {
  if (!base::holds_alternative<Down>(state_)) return;
  is_redirected_ &= server == hint_;
  hint_ = std::move(server);
}

void Link::connected(Instant now, bool is_full) {
  const auto* connecting = base::get_if<Connecting>(&state_);
  if (!connecting) return;
  if (goes_by_hint_) leader_is_out_of_reach_ = false;
  state_ = Up{connecting->id, now, is_full, goes_by_hint_ && is_redirected_};
}

bool Link::is_full() const {
  CHECK(up());
  return base::get<Up>(state_).is_full;
}

void Link::answered(Instant now, bool useful) {
  CHECK(up());
  base::get<Up>(state_).heard = now;
  if (useful) failures_ = full_ = 0;
}

void Link::lost(Instant now) {
  const bool was_connecting = base::holds_alternative<Connecting>(state_);
  if (was_connecting) pass_over(now);
  if (goes_by_hint_ && was_connecting) leader_is_out_of_reach_ = true;
  is_redirected_ = false;
  state_ = Down{now + backoff()};
  if (failures_ < 32) ++failures_;
}

void Link::leave(Instant now, const std::string& leader, Effects& effects) {
  effects.closes.push_back(Close{id()});
  lost(now);
  // A follower names its own address if it has swapped addresses with the leader.
  hint_ = leader == last_tried_ ? std::string() : leader;
  is_redirected_ = !hint_.empty();
}

void Link::leave_silent(Instant now, Effects& effects) {
  pass_over(now);
  leave(now, {}, effects);
}

void Link::set_aside(Instant now, Effects& effects) {
  close_aside(effects);
  aside_ = Aside{base::get<Up>(state_), last_tried_};
  pass_over(now);
  lost(now);
  hint_.clear();
}

void Link::take_back(Instant now, Effects& effects) {
  if (const auto* connecting = base::get_if<Connecting>(&state_))
    effects.closes.push_back(Close{connecting->id});
  if (up()) effects.closes.push_back(Close{id()});
  auto aside = std::exchange(aside_, std::nullopt).value();
  aside.up.heard = now;
  state_ = aside.up;
  last_tried_ = std::move(aside.endpoint);
  hint_.clear();
  goes_by_hint_ = is_redirected_ = false;
}

void Link::close_aside(Effects& effects) {
  if (const auto aside = std::exchange(aside_, std::nullopt)) effects.closes.push_back(Close{aside->up.id});
}

void Link::make_room(Instant now, Effects& effects) {
  if (full_ < 32) ++full_;
  if (goes_by_hint_) leader_is_out_of_reach_ = true;
  leave(now, {}, effects);
}

void Link::run(Instant now, bool wanted, Effects& effects) {
  if (const auto* connecting = base::get_if<Connecting>(&state_); connecting && connecting->until <= now) {
    effects.closes.push_back(Close{connecting->id});
    lost(now);
  }
  const auto* down = base::get_if<Down>(&state_);
  if (down && wanted && down->retry_at <= now) connect(now, effects);
}

std::optional<Instant> Link::wake_at(bool wanted) const {
  return base::visit(
      Overload{[&](const Down& d) { return wanted ? std::optional(d.retry_at) : std::nullopt; },
               [](const Connecting& c) { return std::optional(c.until); },
               [](const Up&) { return std::optional<Instant>(); }},
      state_);
}

void Link::connect(Instant now, Effects& effects) {
  new_id();
  goes_by_hint_ = !hint_.empty();
  last_tried_ = choose(now);
  state_ = Connecting{last_id_, now + config_.connect_timeout};
  effects.connects.push_back(Connect{last_id_, last_tried_});
}

// Long enough for the others to have elected a leader.
void Link::pass_over(Instant now) {
  unresponsive_ = last_tried_;
  unresponsive_until_ = now + std::chrono::seconds(1);
}

std::string Link::choose(Instant now) {
  if (!hint_.empty()) return std::exchange(hint_, {});
  const auto& endpoints = config_.endpoints;
  for (std::size_t tries = 0; tries < endpoints.size(); ++tries) {
    const auto& endpoint = endpoints[next_];
    next_ = (next_ + 1) % endpoints.size();
    const bool is_passed_over = endpoint == unresponsive_ && now < unresponsive_until_;
    if (endpoint != last_tried_ && !is_passed_over) return endpoint;
  }
  return unresponsive_.empty() ? last_tried_ : std::exchange(unresponsive_, {});
}

// The first retry is at once; from then on exponential, with jitter so that many clients don't return in
// step.
Duration Link::backoff() {
  if (failures_ == 0) return Duration::zero();
  const auto all = static_cast<std::uint32_t>(config_.endpoints.size());
  const auto grown = [](Duration from, std::uint32_t times, Duration to) {
    for (; times > 0 && from < to; --times) from *= 2;
    return std::min(from, to);
  };
  const auto bound = full_ < all ? grown(config_.backoff_min, failures_ - 1, config_.backoff_max)
                                 : grown(config_.backoff_max, full_ - all, config_.full_backoff_max);
  return Duration(random_.between(bound.count() - bound.count() / 2, bound.count()));
}

}  // namespace client
