#include "sim/real/fault_report.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "sim/scenario/action_names.hpp"

namespace real {
namespace {

std::string spaces_to_fill(const std::string& text, std::size_t width) {
  std::string spaces(width - std::min(width, text.size()), ' ');
  return spaces;
}

class Teller {
 public:
  explicit Teller(const RunStory& story) : story_(story) {
    for (const auto& fault : story.faults) {
      if (!base::holds_alternative<sim::Heal>(story.scenario.timeline.at(fault.step).action))
        faults_.push_back(&fault);
    }
    if (story.focus.empty()) return;
    from_ = sim::Time::max();
    for (const auto& moment : story.focus) from_ = std::min(from_, last_call_before(moment));
  }

  std::vector<std::string> lines() && {
    add_clients();
    std::ranges::stable_sort(entries_, {}, &Entry::at);
    shorten();
    add_faults();
    std::ranges::stable_sort(entries_, {}, &Entry::at);
    std::vector<std::string> lines{"what happened:"};
    for (const auto& [at, subject, text] : entries_) {
      const auto millis = std::chrono::floor<std::chrono::milliseconds>(std::max(at, sim::Time(0))).count();
      const auto time = std::to_string(millis / 1000) + "." + std::to_string(1000 + millis % 1000).substr(1);
      lines.push_back(spaces_to_fill(time, 8) + time + "s  " + subject + spaces_to_fill(subject, 9) + " " +
                      text);
    }
    if (faults_.empty()) lines.emplace_back("no fault had been injected");
    return lines;
  }

 private:
  struct Entry {
    sim::Time at;
    std::string subject, text;
  };

  sim::Time last_call_before(const sim::Moment& moment) const {
    auto last = moment.at;
    for (const auto& call : story_.calls) {
      if (call.place == moment.place && call.started <= moment.at) last = call.started;
    }
    return last;
  }

  void add(sim::Time at, sim::Place client, std::string text) {
    const bool is_in_focus =
        story_.focus.empty() || std::ranges::count(story_.focus, client, &sim::Moment::place) > 0;
    if (is_in_focus && at >= from_ && at <= story_.until)
      entries_.push_back({at, sim::Faults::name_of(client, story_.scenario.machines()), std::move(text)});
  }

  void add_call(const CopyCall& call) {
    constexpr sim::Duration kAtOnce = std::chrono::milliseconds(100);
    const bool is_long = !call.ended || *call.ended - call.started > kAtOnce;
    if (is_long) add(call.started, call.place, "calls `" + call.text + "`");
    if (call.ended)
      add(*call.ended, call.place, "`" + call.text + "` exits with " + std::to_string(call.code));
  }

  void add_clients() {
    for (const auto& call : story_.calls) add_call(call);
    for (const auto& work : story_.work) {
      // This puts it after the exit of its `acquire`.
      const auto start = work.started + std::chrono::milliseconds(work.is_detached ? 2 : 0);
      add(start, work.place,
          "WORKS " +
              (work.token ? "under " + work.names.front() + " with token " + std::to_string(work.token.value)
                          : "WITHOUT " + work.names.front()) +
              " until " + rounded_time(work.ended));
    }
    for (const auto& lease : story_.leases)
      add(lease.lost, lease.client, "lost its lease of " + lease.name + cause_of(lease));
    for (const auto& end : story_.ends) add(end.at, end.place, end.how);
  }

  // Names the faults of the client's own machine during the hold, or else those of the servers.
  std::string cause_of(const LostLease& lease) const {
    const auto& scenario = story_.scenario;
    const auto is_unrenewed = [&](const sim::WorkSpan& work) {
      return work.place == lease.client && work.has(lease.name) && work.is_detached && !work.is_guarded;
    };
    std::string own, of_servers;
    for (const auto* fault : faults_) {
      if (fault->at > lease.lost || fault->ended.value_or(lease.lost) < lease.granted) continue;
      const auto& step = scenario.timeline.at(fault->step);
      const auto text =
          (step.added_by.empty() ? step.path : step.added_by) + " (" + fault_text(scenario, *fault) + ")";
      const auto append = [&](std::string& causes) {
        causes += (causes.empty() ? " because of " : " and ") + text;
      };
      if (std::ranges::count(fault->targets, lease.client) > 0) append(own);
      if (std::ranges::any_of(fault->targets,
                              [&](sim::Place target) { return target < scenario.machines(); }))
        append(of_servers);
    }
    if (std::ranges::any_of(story_.work, is_unrenewed)) return own;
    return !own.empty() ? own : !of_servers.empty() ? of_servers : " without a fault";
  }

  // The first events of a focus show how it began.
  void shorten() {
    constexpr std::ptrdiff_t kFirst = 8, kLast = 16;
    const auto first = story_.focus.empty() ? 0 : kFirst;
    const auto omitted = std::ssize(entries_) - first - kLast;
    if (omitted <= 1) return;
    const auto gap = entries_.erase(entries_.begin() + first, entries_.begin() + first + omitted - 1);
    *gap = {gap->at, "", "(" + std::to_string(omitted) + " events are omitted)"};
  }

  // A fault of another client can matter too, as when it keeps the lock.
  void add_faults() {
    constexpr std::size_t kFaultsMax = 10;
    std::vector<Entry> mattered;
    for (const auto* fault : faults_) {
      if (faults_.size() == 1 || (fault->at <= story_.until && fault->ended.value_or(from_) >= from_))
        mattered.push_back({fault->at, "FAULT", fault_text(story_.scenario, *fault)});
    }
    const auto shown = static_cast<std::ptrdiff_t>(std::min(mattered.size(), kFaultsMax));
    entries_.insert(entries_.end(), mattered.end() - shown, mattered.end());
  }

  const RunStory& story_;
  std::vector<const sim::Deed*> faults_;
  sim::Time from_{0};
  std::vector<Entry> entries_;
};

}  // namespace

std::string rounded_time(sim::Duration time) {
  return base::format_duration(std::chrono::floor<std::chrono::milliseconds>(time));
}

std::string fault_text(const sim::Scenario& scenario, const sim::Deed& fault) {
  std::string text = sim::verb_of(scenario.timeline.at(fault.step).action);
  for (const auto target : fault.targets)
    text +=
        (target == fault.targets.front() ? " " : ", ") + sim::Faults::name_of(target, scenario.machines());
  if (!fault.ended) return text + " at " + rounded_time(fault.at);
  return text + " from " + rounded_time(fault.at) + " to " + rounded_time(*fault.ended);
}

std::vector<std::string> tell(const RunStory& story) {
  return Teller(story).lines();
}

}  // namespace real
