#include "core/holder/lease_renewer.hpp"

#include <algorithm>
#include <utility>

#include "core/holder/detached_hold.hpp"

namespace holder {

namespace {

constexpr Duration kRetryAfter = std::chrono::milliseconds(100);
// The reason only improves the message, so the script is not kept waiting for it.
constexpr Duration kExplanationTimeout = std::chrono::milliseconds(250);

std::string why_ended(const lock::AuditEntry* last) {
  constexpr const char* kUnexplained = "the hold has ended";
  if (last == nullptr) return kUnexplained;
  if (last->what == "broken") return "broken by " + last->why;
  if (last->what == "released")
    return last->why.empty() ? "released with its token" : "released " + last->why;
  if (last->what == "over-max") return "the maximum hold time was reached";
  return last->what == "expired" ? "the servers have let it expire" : kUnexplained;
}

}  // namespace

KillPlan plan_for(const Grant& grant, Instant now) {
  const auto left = std::max<Duration>(grant.deadline - now, std::chrono::milliseconds(1));
  const Duration ttl = grant.ttl.value_or(lock::Millis(0));
  return kill_plan(ttl, std::nullopt, grant.granted.ends_by ? std::optional(left) : std::nullopt).value();
}

const lock::AuditEntry* last_event_of(lock::Token token, const client::Outcome& audit) {
  const auto* trail = reply_as<lock::AuditTrail>(audit);
  if (trail == nullptr) return nullptr;
  const auto last = std::ranges::find(trail->entries, token, &lock::AuditEntry::token);
  return last == trail->entries.end() ? nullptr : &*last;
}

LeaseRenewer::LeaseRenewer(client::Driver& driver, client::EventLoop& loop, Command& script, Config config)
    : driver_(driver),
      loop_(loop),
      config_(std::move(config)),
      supervisor_(loop, script, lease(), {config_.grant.ttl.value(), config_.plan, !config_.kills},
                  config_.on_notice),
      timer_(loop.make_timer()),
      is_at_max_hold_(config_.grant.granted.ends_by == config_.grant.granted.lease.end) {}

Lease LeaseRenewer::lease() {
  return {[this] { return config_.grant.deadline; }, [this] { return is_at_max_hold_; },
          [this](Lease::OnTaken taken) { on_taken_ = std::move(taken); },
          work_reporter(driver_, config_.grant.name, config_.grant.granted.token, config_.grant.ttl.value())};
}

void LeaseRenewer::start(Done done) {
  done_ = std::move(done);
  supervisor_.adopt([this](const CommandEnd& end) { on_script_end(end); });
  renew();
}

void LeaseRenewer::set_kept_for(std::string processes) {
  if (std::exchange(kept_for_, std::move(processes)).empty()) renew();
}

// The servers may have kept a hold whose deadline has passed here, so renewals continue until they say no.
// Any entry protects the script, unless the script has limited its time.
void LeaseRenewer::renew() {
  if (is_ending_ || std::exchange(is_renewing_, true)) return;
  timer_->cancel();
  const auto& grant = config_.grant;
  lock::Renew renewal{grant.name, grant.granted.token, grant.ttl.value()};
  renewal.kept_for = kept_for_;
  if (grant.granted.ends_by) renewal.entry = grant.entry;
  driver_.begin(lock::Operation(renewal), renewal.ttl,
                lifeline_.guard([this, begun = loop_.now()](const client::Finished& its) {
                  is_renewing_ = false;
                  if (!is_ending_) on_renewal(its, begun);
                }));
}

// Most refusals are temporary: the session limit may be reached, or a limit may have changed.
void LeaseRenewer::on_renewal(const client::Finished& finished, Instant begun) {
  if (reply_as<lock::NotHeld>(finished.outcome)) return explain_end();
  // If only running commands remain in the hold, they may enclose the script, or the script may have released
  // with a program that does not announce it. Neither is a loss.
  if (has_lease_ended(finished.outcome)) return void(dismiss());
  const auto* renewed = reply_as<lock::Renewed>(finished.outcome);
  if (!renewed) return timer_->start(kRetryAfter, [this] { renew(); });
  auto& grant = config_.grant;
  const auto ttl = grant.ttl.value();
  grant.deadline = std::max(grant.deadline, finished.holds_until.value_or(Instant()));
  is_at_max_hold_ = grant.granted.ends_by && renewed->lease.end < renewed->lease.stamp + ttl * 9 / 10;
  // The lease counts from the request, however late the reply is.
  const auto pause = begun + Duration(ttl) / 3 - loop_.now();
  timer_->start(std::max(pause, Duration(0)), [this] { renew(); });
  if (config_.on_renewed) config_.on_renewed(grant.deadline);
  supervisor_.on_renewal();
}

void LeaseRenewer::explain_end() {
  is_renewing_ = true;
  driver_.begin(lock::Query(lock::GetAudit{config_.grant.name}), kExplanationTimeout,
                lifeline_.guard([this](const client::Finished& finished) {
                  if (is_ending_) return;
                  on_ended(why_ended(last_event_of(config_.grant.granted.token, finished.outcome)));
                }));
}

// A script that is killed then confirms a break by its release.
void LeaseRenewer::on_ended(const std::string& why) {
  if (on_taken_) on_taken_(why);
  if (!config_.kills) dismiss();
}

// A hold that reaches its maximum time is left to expire. A release would end it without its lock delay.
// So is one whose work could not be stopped.
void LeaseRenewer::on_script_end(const CommandEnd& end) {
  is_ending_ = true;
  timer_->cancel();
  if (end.over_max || end.has_survivors) return close_session(driver_, done_);
  release_entry(
      driver_, config_.grant, config_.grant.ttl.value(), [this](bool) { done_(); },
      !outcome_of(end).has_succeeded(), config_.record);
}

// Once the script has got SIGTERM, it is killed whatever happens to the hold.
bool LeaseRenewer::dismiss() {
  if (is_ending_) return true;
  is_renewing_ = true;
  if (!supervisor_.abandon()) return false;
  is_ending_ = true;
  timer_->cancel();
  close_session(driver_, done_);
  return true;
}

}  // namespace holder
