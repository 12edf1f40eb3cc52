#include "sim/real/copy_checks.hpp"

#include <algorithm>
#include <iterator>

#include "net/os/clock.hpp"
#include "sim/real/marked_processes.hpp"
#include "sim/world/checks/expected_figures.hpp"

namespace real {
namespace {

// The servers' logs need a moment to show whether the earlier hold had ended.
constexpr sim::Duration kCheckInterval = std::chrono::milliseconds(500);

}  // namespace

CopyChecks::CopyChecks(sim::RunContext& run, const sim::ScriptTally& scripts, const std::string& folder,
                       bool has_own_check)
    : run_(run),
      scripts_(scripts),
      has_own_check_(has_own_check),
      log_(folder + "/calls.jsonl"),
      work_(scripts, is_process_alive) {}

sim::Time CopyChecks::now() const {
  return net::now() - origin_;
}

void CopyChecks::update() {
  work_.look_at_processes(now());
  for (const auto& event : log_.read(origin_)) {
    if (event.client != 0 && event.client <= run_.scenario.clients)
      work_.on_event(run_.scenario.machines() + event.client - 1, event);
  }
}

void CopyChecks::on_copy_end(sim::Place place, const std::string& how) {
  update();
  work_.on_copy_end(place, how, now());
  ends_.push_back({place, now(), how});
}

std::vector<sim::WorkOverlap> CopyChecks::overlaps() const {
  auto spans = scripts_.spans(now());
  std::ranges::copy(work_.spans(), std::back_inserter(spans));
  return sim::find_overlaps(std::move(spans), scripts_.holds());
}

void CopyChecks::check(bool has_faults, bool is_final) {
  if (has_faults) last_fault_ = now();
  if (now() < next_check_ && !is_final) return;
  next_check_ = now() + kCheckInterval;
  check_left_holds();
  if (has_own_check_ || !run_.scenario.checks.overlap) return;
  const auto found = overlaps();
  if (!found.empty() && (is_final || found.front().later.started + kCheckInterval < now()))
    run_.status.fail(sim::overlap_violation(found.front(), run_.scenario));
}

void CopyChecks::check_left_holds() {
  // A copy that starts again may still release the hold by its owner.
  constexpr sim::Duration kTimeToRelease = std::chrono::seconds(10);
  if (now() < last_fault_ + kTimeToRelease || run_.status.failed()) return;
  left_ = work_.find_left_hold(now() - kTimeToRelease);
  if (!left_) return;
  const auto name_of = [&](sim::Place place) {
    return sim::Faults::name_of(place, run_.scenario.machines());
  };
  run_.status.fail({"stuck_command",
                    name_of(left_->waiter) + " can never get " + left_->name + ": " +
                        name_of(left_->work.place) + " " + left_->how + " at " + rounded_time(left_->since) +
                        ", and its hold has no end",
                    {"the script caused it: only a release ends the hold of `" + left_->work.call +
                     "`; add --while-pid $$, or use `lockctl run`"}});
}

void CopyChecks::explain(sim::Violation& violation, const std::vector<sim::Deed>& faults,
                         const std::vector<LostLease>& leases) const {
  RunStory story{run_.scenario, faults, leases, work_.calls(), ends_, work_.spans()};
  const auto found = overlaps();
  if (left_) {
    story.focus = {{left_->work.place, left_->work.started}, {left_->waiter, left_->since}};
  } else if (!found.empty() && (violation.check == "overlap" || has_own_check_)) {
    const auto& first = found.front();
    story.focus = {{first.earlier.place, first.earlier.started}, {first.later.place, first.later.started}};
    story.until = std::min(first.earlier.ended, first.later.ended) + std::chrono::milliseconds(100);
    if (!first.culprit().token && violation.check == "overlap")
      violation.lines.insert(
          violation.lines.begin() + 1,
          "its late `release` shows that work; if it had given up, set the trap only after the grant");
    if (violation.check != "overlap") {
      const auto overlap = sim::overlap_violation(first, run_.scenario);
      violation.lines.insert(violation.lines.end(), {overlap.what, overlap.lines.front()});
    }
  }
  std::ranges::copy(tell(story), std::back_inserter(violation.lines));
}

}  // namespace real
