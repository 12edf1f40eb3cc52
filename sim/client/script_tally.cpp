#include "sim/client/script_tally.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace sim {

bool ScriptTally::Script::works_under(const std::string& name) const {
  return std::ranges::any_of(running, [&](const Work& work) { return work.has(name); });
}

ScriptTally::Id ScriptTally::on_start(Place place, const std::string& line, bool is_service, Time now) {
  scripts_.push_back({place, &*lines_.insert(line).first, is_service, {}, now});
  return *running_.insert(scripts_.size() - 1).first;
}

void ScriptTally::end(Id script, std::string how, Time now) {
  auto& its = scripts_.at(script);
  its.end = std::move(how);
  its.ended = now;
  add_spans(its.place, std::exchange(its.running, {}), now);
  its.wanted.clear();
  its.jobs.clear();
  running_.erase(script);
}

void ScriptTally::on_exit(Id script, int code, Time now) {
  end(script, std::to_string(code), now);
}

void ScriptTally::on_crash(Place place, Time now) {
  std::erase_if(suspensions_[place], [](const Suspension& one) { return one.until == Time::max(); });
  for (const auto script : std::set(running_)) {
    if (scripts_[script].place != place) continue;
    add_deaths(scripts_[script].running, {place, now});
    end(script, kScriptCrashed, now);
  }
}

std::optional<Place> ScriptTally::holder(const std::string& name) const {
  for (const auto script : running_) {
    if (scripts_[script].works_under(name)) return scripts_[script].place;
  }
  return std::nullopt;
}

void ScriptTally::on_suspend(Place place, Time now) {
  if (auto& its = suspensions_[place]; its.empty() || its.back().until != Time::max()) its.push_back({now});
}

void ScriptTally::on_resume(Place place, Time now) {
  if (auto& its = suspensions_[place]; !its.empty()) its.back().until = std::min(its.back().until, now);
}

// Until its hold has ended, the next holders of a semaphore or a shared lock have other slots.
std::optional<Time> ScriptTally::replacement_of(const Death& death) const {
  const auto ended = ended_holds_.find({death.name, death.token});
  if (ended == ended_holds_.end()) return std::nullopt;
  const auto& starts = work_starts_.at(death.name);
  const auto next = starts.upper_bound(ended->second);
  return next == starts.end() ? std::nullopt : std::optional(std::max(next->second, death.at.at));
}

bool ScriptTally::is_wanted(const std::string& name) const {
  return std::ranges::any_of(running_, [&](Id script) {
    return std::ranges::count(scripts_[script].wanted, name) > 0 && !scripts_[script].works_under(name);
  });
}

bool ScriptTally::awaits_takeover() const {
  return std::ranges::any_of(
      deaths_, [&](const Death& death) { return !replacement_of(death) && is_wanted(death.name); });
}

void ScriptTally::on_work_start(Id script, Work work, Time now) {
  on_request_end(script, /*has_failed=*/false);
  for (const auto& name : work.names) work_starts_[name].emplace(work.token, now);
  work.started = now;
  scripts_.at(script).running.push_back(std::move(work));
}

void ScriptTally::on_work_end(Id script, const std::string& name, bool was_killed, Time now) {
  auto& its = scripts_.at(script);
  const auto work =
      std::find_if(its.running.rbegin(), its.running.rend(), [&](const Work& one) { return one.has(name); });
  if (work == its.running.rend()) return;
  if (was_killed) add_kill(its.place, {*work}, now);
  add_spans(its.place, {*work}, now);
  its.running.erase(std::next(work).base());
}

void ScriptTally::on_stop(Id script, Time now) {
  auto& its = scripts_.at(script);
  add_spans(its.place, its.running, now);
  add_kill(its.place, std::exchange(its.running, {}), now);
}

ScriptTally::Span ScriptTally::span_of(Place place, Work work, Time now) {
  const auto ended_at = std::exchange(work.ended_at, {});
  return {place, std::move(work), ended_at ? ended_at().value_or(now) : now};
}

void ScriptTally::add_spans(Place place, const std::vector<Work>& ended, Time now) {
  for (const auto& work : ended) spans_.push_back(span_of(place, work, now));
}

WorkOverlap ScriptTally::overlap_of(const std::string& name, const Span& earlier, const Span& later) const {
  // A client may receive its grant after that of the next holder.
  const auto [first, second] = std::minmax(earlier.work.token, later.work.token);
  const auto ended = ended_holds_.find({name, first});
  return {name,
          {earlier.place, earlier.work.started},
          {later.place, later.work.started},
          earlier.ended,
          ended != ended_holds_.end() && ended->second < second,
          (first == earlier.work.token ? earlier : later).work.is_guarded};
}

// Of the holders of a full semaphore, the one to blame is one whose hold had ended.
std::optional<WorkOverlap> ScriptTally::find_overlap(const std::string& name,
                                                     const std::vector<const Span*>& open,
                                                     const Span& later) const {
  const auto slots_of = [&](const Span& span) {
    const auto slots = span.work.slots.find(name);
    return slots != span.work.slots.end() ? slots->second : std::numeric_limits<std::uint32_t>::max();
  };
  std::set<lock::Token> others;
  auto slots = slots_of(later);
  for (const Span* other : open) {
    if (other->work.token == later.work.token) continue;
    others.insert(other->work.token);
    slots = std::min(slots, slots_of(*other));
  }
  if (others.size() < slots) return std::nullopt;
  std::optional<WorkOverlap> found;
  for (const Span* other : open) {
    if (other->work.token == later.work.token || std::min(slots_of(later), slots_of(*other)) != slots)
      continue;
    const auto overlap = overlap_of(name, *other, later);
    if (!found || (slots > 1 && overlap.had_hold_ended && !found->had_hold_ended)) found = overlap;
  }
  return found;
}

// A machine that never resumes does no further work.
void ScriptTally::extend_over_suspensions(Span& span) const {
  const auto its = suspensions_.find(span.place);
  if (its == suspensions_.end()) return;
  for (const auto& [from, until] : its->second) {
    if (span.work.started <= from && from < span.ended && until != Time::max())
      span.ended = std::max(span.ended, until);
  }
}

std::vector<WorkOverlap> ScriptTally::overlaps(Time now) const {
  auto spans = spans_;
  for (const auto script : running_) {
    for (const auto& work : scripts_[script].running)
      spans.push_back(span_of(scripts_[script].place, work, now));
  }
  for (auto& span : spans) extend_over_suspensions(span);
  std::ranges::stable_sort(spans, {}, [](const Span& span) { return span.work.started; });
  std::vector<WorkOverlap> found;
  std::map<std::string, std::vector<const Span*>> open;
  for (const auto& span : spans) {
    std::optional<WorkOverlap> first;
    for (const auto& name : span.work.names) {
      auto& others = open[name];
      std::erase_if(others, [&](const Span* other) { return other->ended <= span.work.started; });
      if (!first) first = find_overlap(name, others, span);
      others.push_back(&span);
    }
    if (first) found.push_back(std::move(*first));
  }
  return found;
}

void ScriptTally::add_kill(Place place, const std::vector<Work>& killed, Time now) {
  killed_.push_back({place, now});
  const auto& its = suspensions_[place];
  add_deaths(killed, {place, !its.empty() && now <= its.back().until ? its.back().from : now});
}

void ScriptTally::add_deaths(const std::vector<Work>& dead, Moment at) {
  for (const auto& work : dead) {
    for (const auto& name : work.names) deaths_.push_back({name, work.token, at});
  }
}

void ScriptTally::expect_job(const Job& job, Moment due) {
  expected_.try_emplace(job, due);
}

void ScriptTally::on_job_done(Id script, const Job& job, bool may_repeat, Time now) {
  if (!done_.insert(job).second && !may_repeat) doubled_.push_back({scripts_.at(script).place, now});
}

void ScriptTally::add_takeovers(Measured& measured, Time now) const {
  for (const auto& death : deaths_) {
    const auto& [name, token, died] = death;
    if (!ended_holds_.contains({name, token}))
      measured.cut_off.try_emplace("leases_lost",
                                   CutOff{died, "left a lease of " + name + " that had not ended", true});
    const auto unreplaced = "was not replaced as the holder of " + name;
    const auto next = replacement_of(death);
    if (!next && !is_wanted(name) && !recurring_.contains(name)) {
      const auto left = given_up_.find(name);
      if (left == given_up_.end() || left->second <= died.at) continue;
      measured.add_time("longest_takeover", left->second - died.at, died);
      measured.cut_off.try_emplace("longest_takeover",
                                   CutOff{.since = died, .what = unreplaced, .needs_longer_wait = true});
      continue;
    }
    measured.add_time("longest_takeover", next.value_or(now) - died.at, died);
    if (next) continue;
    measured.cut_off.try_emplace("longest_takeover", CutOff{died, unreplaced, !is_wanted(name)});
  }
}

void ScriptTally::add_jobs(Measured& measured) const {
  for (const auto& moment : doubled_) measured.add_count("jobs_doubled", moment);
  if (!expected_.empty()) measured.values.try_emplace("jobs_missed", 0);
  std::set<Job> undecided;
  for (const auto script : running_)
    undecided.insert(scripts_[script].jobs.begin(), scripts_[script].jobs.end());
  for (const auto& [job, due] : expected_) {
    if (!done_.contains(job) && !undecided.contains(job)) measured.add_count("jobs_missed", due);
  }
}

void ScriptTally::add_figures(Measured& measured, Time now) const {
  for (const auto& script : scripts_) {
    const auto end = script.end.value_or(script.is_service ? kScriptRunning : kScriptUnfinished);
    measured.add_count(exit_key({*script.line, end}), {script.place, script.ended});
    if (script.end || script.is_service) continue;
    for (const char* figure : {kExitCodes, "leases_lost", "commands_killed", "jobs_doubled", "jobs_missed"})
      measured.cut_off.try_emplace(
          figure, CutOff{{script.place, script.ended}, "started a command that had not exited"});
  }
  for (const auto& moment : killed_) measured.add_count("commands_killed", moment);
  if (!scripts_.empty()) measured.values.try_emplace(kOverlaps, 0);
  for (const auto& overlap : overlaps(now)) measured.add_count(kOverlaps, overlap.later);
  add_takeovers(measured, now);
  add_jobs(measured);
}

}  // namespace sim
