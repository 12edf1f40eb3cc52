#include "sim/client/script_tally.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace sim {

ScriptTally::Id ScriptTally::on_start(Place place, const std::string& line, bool is_service, Time now) {
  scripts_.push_back({place, &*lines_.insert(line).first, is_service, {}, now});
  on_activity(place, now);
  return *running_.insert(scripts_.size() - 1).first;
}

void ScriptTally::end(Id script, std::string how, Time now) {
  auto& its = scripts_.at(script);
  its.end = std::move(how);
  its.ended = now;
  its.wanted.clear();
  its.jobs.clear();
  running_.erase(script);
  on_activity(its.place, now);
}

void ScriptTally::on_exit(Id script, int code, bool has_succeeded, Time now) {
  end_work(std::exchange(scripts_.at(script).running, {}), has_succeeded, now);
  end(script, std::to_string(code), now);
}

void ScriptTally::on_crash(Place place, Time now) {
  for (const auto script : std::set(running_)) {
    if (scripts_[script].place != place) continue;
    const auto dead = std::exchange(scripts_[script].running, {});
    add_deaths(dead, {place, paused_since(place, now, now)});
    end_work(dead, /*has_succeeded=*/false, now);
    end(script, kScriptCrashed, now);
  }
}

void ScriptTally::on_activity(Place place, Time at) {
  activity_[place] = std::max(activity_[place], at);
}

void ScriptTally::on_step(Id script, bool is_endless, Time now) {
  auto& its = scripts_.at(script);
  its.is_in_endless_step = is_endless;
  on_activity(its.place, now);
}

// The work of an endless step may start again and again, which brings no other script nearer to its end.
void ScriptTally::note_activity(const Script& script, Time now) {
  if (!script.is_in_endless_step || awaits_expiry(script)) on_activity(script.place, now);
}

bool ScriptTally::Script::is_waiting() const {
  return !wanted.empty() &&
         std::ranges::none_of(running, [&](const Work& work) { return work.span.started >= requested; });
}

bool ScriptTally::awaits_expiry(const Script& script) const {
  return std::ranges::any_of(script.running, [&](const Work& work) {
    return work.span.will_expire && work.span.token &&
           !holds_.end_of(work.span.names.front(), work.span.token);
  });
}

bool ScriptTally::is_at_rest(const Script& script) const {
  if (!script.is_service || awaits_expiry(script)) return false;
  if (!script.is_waiting()) return script.is_in_endless_step;
  const auto is_served = [&](const std::string& name) {
    return std::ranges::any_of(running_, [&](Id other) {
      return scripts_[other].is_in_endless_step && work_of(other, name) != nullptr;
    });
  };
  const auto is_left = [&](const std::string& name) { return work_that_left(name) != nullptr; };
  return std::ranges::any_of(script.wanted, is_served) ||
         (script.is_in_endless_step && std::ranges::none_of(script.wanted, is_left));
}

Time ScriptTally::last_activity(Place place) const {
  const auto found = activity_.find(place);
  return found == activity_.end() ? Time(0) : found->second;
}

void ScriptTally::on_pause(Place place, Time now) {
  if (auto& its = pauses_[place]; its.empty() || its.back().until != Time::max()) its.push_back({now});
}

void ScriptTally::on_resume(Place place, Time now) {
  if (auto& its = pauses_[place]; !its.empty()) its.back().until = std::min(its.back().until, now);
}

Time ScriptTally::runs_from(Place place, Time at) const {
  const auto its = pauses_.find(place);
  if (its == pauses_.end()) return at;
  for (auto pause = std::ranges::upper_bound(its->second, at, {}, &Pause::until);
       pause != its->second.end() && pause->from <= at; ++pause)
    at = pause->until;
  return at;
}

Duration ScriptTally::paused_time(Place place, Time from, Time until) const {
  const auto its = pauses_.find(place);
  Duration sum(0);
  if (its == pauses_.end()) return sum;
  for (const auto& pause : its->second)
    sum += std::max(Duration(0), std::min(pause.until, until) - std::max(pause.from, from));
  return sum;
}

Time ScriptTally::paused_since(Place place, Time time, Time fallback) const {
  const auto its = pauses_.find(place);
  if (its == pauses_.end() || its->second.empty() || its->second.back().until <= time) return fallback;
  return std::min(its->second.back().from, fallback);
}

void ScriptTally::on_request(Id script, std::vector<std::string> names,
                             const std::optional<JobTally::Job>& job, Time now) {
  auto& its = scripts_.at(script);
  its.wanted = std::move(names);
  its.requested = now;
  if (job) its.jobs.insert(*job);
}

void ScriptTally::on_request_end(Id script, bool has_failed) {
  auto& its = scripts_.at(script);
  (has_failed ? failed_ : answered_).insert(*its.line);
  its.wanted.clear();
}

void ScriptTally::on_give_up(Id script, Time now) {
  for (const auto& name : scripts_.at(script).wanted) given_up_[name] = now;
}

void ScriptTally::on_work_start(Id script, Work work, Time now) {
  auto& its = scripts_.at(script);
  if (work.span.token) {
    answered_.insert(*its.line);
    for (const auto& name : work.span.names) work_starts_[name].emplace(work.span.token, now);
  }
  work.span.place = its.place;
  work.span.started = now;
  its.running.push_back(std::move(work));
  note_activity(its, now);
}

void ScriptTally::on_work_end(Id script, const std::string& name, Ending ending, Time now) {
  auto& its = scripts_.at(script);
  const auto work = std::find_if(its.running.rbegin(), its.running.rend(),
                                 [&](const Work& one) { return one.span.has(name); });
  if (work == its.running.rend()) return;
  if (ending == Ending::kill) add_kill(its.place, {*work}, now);
  end_work({*work}, ending == Ending::success, now);
  its.running.erase(std::next(work).base());
  note_activity(its, now);
}

void ScriptTally::on_stop(Id script, Time now) {
  auto& its = scripts_.at(script);
  end_work(its.running, /*has_succeeded=*/false, now);
  add_kill(its.place, std::exchange(its.running, {}), now);
}

// Work that has not resumed has ended with the start of its pause.
WorkSpan ScriptTally::span_of(const Work& work, Time now) const {
  auto span = work.span;
  span.ended = paused_since(span.place, now, work.ended_at ? work.ended_at().value_or(now) : now);
  return span;
}

void ScriptTally::end_work(const std::vector<Work>& ended, bool has_succeeded, Time now) {
  for (const auto& work : ended) {
    spans_.push_back(span_of(work, now));
    if (work.job && has_succeeded) jobs_.on_success(*work.job, work.span.started, {work.span.place, now});
  }
}

void ScriptTally::add_kill(Place place, const std::vector<Work>& killed, Time now) {
  // Real processes need a moment after a pause.
  constexpr Duration kReaction = std::chrono::milliseconds(500);
  killed_.push_back({place, now});
  add_deaths(killed, {place, paused_since(place, now - kReaction, now)});
}

void ScriptTally::add_deaths(const std::vector<Work>& dead, Moment at) {
  for (const auto& work : dead) {
    if (!work.span.token) continue;
    for (const auto& name : work.span.names)
      deaths_.push_back({name, work.span.token, work.span.has_lease, at});
  }
}

const WorkSpan* ScriptTally::work_of(Id script, const std::string& name) const {
  for (const auto& work : scripts_.at(script).running | std::views::reverse) {
    if (work.span.has(name)) return &work.span;
  }
  return nullptr;
}

const WorkSpan* ScriptTally::work_that_left(const std::string& name) const {
  const auto current = holds_.current(name);
  if (current.empty()) return nullptr;
  for (const auto& span : spans_ | std::views::reverse) {
    if (span.is_detached && current.contains(span.token)) return &span;
  }
  return nullptr;
}

std::optional<Place> ScriptTally::holder(const std::string& name) const {
  for (const auto script : running_) {
    if (work_of(script, name) != nullptr) return scripts_[script].place;
  }
  const auto* left = work_that_left(name);
  return left != nullptr ? std::optional(left->place) : std::nullopt;
}

bool ScriptTally::has_kept_hold(const std::vector<Place>& clients, Time from, Time until) const {
  return std::ranges::any_of(spans_, [&](const WorkSpan& span) {
    if (!span.token || !span.is_detached || span.ended > until) return false;
    const auto end = holds_.end_of(span.names.front(), span.token);
    return (!end || end->at >= from) && (clients.empty() || std::ranges::count(clients, span.place) > 0);
  });
}

// Until its hold has ended, the next holders of a semaphore or a shared lock have other slots.
std::optional<Time> ScriptTally::replacement_of(const Death& death) const {
  const auto end = holds_.end_of(death.name, death.token);
  if (!end) return std::nullopt;
  const auto& starts = work_starts_.at(death.name);
  const auto next = starts.upper_bound(end->last_grant);
  return next == starts.end() ? std::nullopt : std::optional(std::max(next->second, death.at.at));
}

bool ScriptTally::has_running_lease(const Death& death) const {
  return death.has_lease && !holds_.end_of(death.name, death.token);
}

bool ScriptTally::is_wanted(const std::string& name) const {
  return std::ranges::any_of(running_, [&](Id script) {
    const auto& its = scripts_[script];
    return std::ranges::count(its.wanted, name) > 0 && its.is_waiting();
  });
}

bool ScriptTally::awaits_successor() const {
  return std::ranges::any_of(deaths_ | std::views::take(demanded_), [&](const Death& death) {
    return recurring_.contains(death.name) && !replacement_of(death);
  });
}

bool ScriptTally::awaits_takeover() const {
  return std::ranges::any_of(deaths_, [&](const Death& death) {
    return has_running_lease(death) || (!replacement_of(death) && is_wanted(death.name));
  });
}

bool ScriptTally::has_service() const {
  return std::ranges::any_of(running_, [&](Id script) { return scripts_[script].is_service; });
}

bool ScriptTally::has_unfinished(Place place) const {
  return std::ranges::any_of(
      running_, [&](Id script) { return scripts_[script].place == place && !is_at_rest(scripts_[script]); });
}

std::vector<ScriptTally::Unfinished> ScriptTally::unfinished() const {
  std::vector<Unfinished> all;
  for (const auto script : running_) {
    const auto& its = scripts_[script];
    if (!is_at_rest(its)) all.push_back({its.place, *its.line, its.wanted, its.requested});
  }
  return all;
}

std::vector<WorkSpan> ScriptTally::spans(Time now) const {
  auto spans = spans_;
  for (const auto script : running_) {
    for (const auto& work : scripts_[script].running) spans.push_back(span_of(work, now));
  }
  return spans;
}

void ScriptTally::add_takeover(Measured& measured, const Death& death, bool is_demanded, Time now) const {
  const auto& name = death.name;
  if (has_running_lease(death))
    measured.cut_off.try_emplace("leases_lost",
                                 CutOff{death.at, "left a lease of " + name + " that had not ended"});
  if (const auto next = replacement_of(death))
    return measured.add_time("longest_takeover", *next - death.at.at, death.at);
  CutOff cut{death.at, "was not replaced as the holder of " + name};
  auto until = now;
  if (!is_wanted(name) && !(is_demanded && recurring_.contains(name))) {
    const auto left = given_up_.find(name);
    if (recurring_.contains(name) || left == given_up_.end() || left->second <= death.at.at) return;
    until = left->second;
    cut.needs_longer_wait = true;
  }
  measured.add_time("longest_takeover", until - death.at.at, death.at);
  measured.cut_off.try_emplace("longest_takeover", std::move(cut));
}

void ScriptTally::add_figures(Measured& measured, Time now) const {
  std::set<JobTally::Job> undecided;
  for (const auto& script : scripts_) {
    const bool rests = !script.end && is_at_rest(script);
    const auto end = script.end.value_or(rests ? kScriptRunning : kScriptUnfinished);
    measured.add_count(exit_key({*script.line, end}), {script.place, script.ended});
    undecided.insert(script.jobs.begin(), script.jobs.end());
    if (script.end || rests) continue;
    for (const char* figure : {kExitCodes, "leases_lost", "commands_killed", "jobs_doubled", "jobs_missed"})
      measured.cut_off.try_emplace(
          figure, CutOff{{script.place, script.ended}, "started a command that had not exited"});
  }
  for (const auto& moment : killed_) measured.add_count("commands_killed", moment);
  if (!scripts_.empty()) measured.values.try_emplace(kOverlaps, 0);
  for (const auto& overlap : overlaps(now))
    measured.add_count(kOverlaps, {overlap.later.place, overlap.later.started});
  for (std::size_t i = 0; i < deaths_.size(); ++i) add_takeover(measured, deaths_[i], i < demanded_, now);
  jobs_.add_figures(measured, undecided);
}

}  // namespace sim
