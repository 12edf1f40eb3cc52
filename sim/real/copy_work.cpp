#include "sim/real/copy_work.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/holder/exit_code.hpp"

namespace real {

bool CopyWork::Open::has_process_of(const CallEvent& event) const {
  return std::ranges::find_first_of(processes, event.processes) != processes.end();
}

CopyWork::Open CopyWork::open_of(sim::Place place, const CallEvent& event) const {
  Open work{event.work, event.pid, event.processes};
  work.span.place = place;
  work.span.started = work.span.ended = event.at;
  if (const auto call = running_calls_.find(event.pid); call != running_calls_.end())
    work.span.call = calls_[call->second].text;
  return work;
}

void CopyWork::close(Position work, sim::Time at) {
  work->span.ended = std::max(work->span.started, at);
  if (work->span.token) ended_.push_back(std::move(work->span));
  open_.erase(work);
}

// A paused machine does no work unless it resumes.
void CopyWork::look_at_processes(sim::Time now) {
  for (auto next = open_.begin(); next != open_.end();) {
    const auto work = next++;
    if (scripts_.runs_from(work->span.place, now) != now) {
      if (std::ranges::any_of(work->processes, is_alive_)) work->paused_at = now;
      continue;
    }
    if (const auto paused = std::exchange(work->paused_at, std::nullopt))
      work->span.ended = scripts_.runs_from(work->span.place, *paused);
    // The exit of lockctl has its own event, which may not have been read yet.
    if (!work->span.token && !work->has_failed) continue;
    if (std::ranges::any_of(work->processes, is_alive_)) {
      work->span.ended = now;
    } else if (std::exchange(work->processes, {}).empty()) {
      close(work, work->span.ended);
    }
  }
}

void CopyWork::on_event(sim::Place place, const CallEvent& event) {
  using enum CallEvent::Kind;
  const auto is_its_request = [&](const Open& work) { return work.lockctl == event.pid && !work.span.token; };
  switch (event.kind) {
    case call:
      running_calls_[event.pid] = calls_.size();
      return calls_.push_back({place, event.text, event.at});
    case exit:
      return on_exit(event);
    case request:
      return on_request(place, event);
    case work:
      open_.remove_if(is_its_request);
      open_.push_back(open_of(place, event));
      for (const auto& name : event.work.names) {
        left_.erase(name);
        if (!event.work.has_lease) endless_[name] = open_.back().span;
      }
      return;
    case work_end: {
      const auto has_ended = [&](const Open& one) {
        return one.span.token == event.work.token && !one.span.is_detached;
      };
      const auto last = std::find_if(open_.rbegin(), open_.rend(), has_ended);
      return last != open_.rend() ? close(std::next(last).base(), event.at) : void();
    }
    case downgrade:
      return on_downgrade(event);
    case release:
      return on_release(place, event);
  }
}

// A script that requests a name again has left its earlier attempt behind, unless it can re-acquire that
// hold.
void CopyWork::on_request(sim::Place place, const CallEvent& event) {
  for (auto next = open_.begin(); next != open_.end();) {
    const auto work = next++;
    const auto& span = work->span;
    const bool has_name = std::ranges::find_first_of(span.names, event.work.names) != span.names.end();
    if (span.place != place || !has_name || !work->has_process_of(event) || !span.is_detached) continue;
    if (span.token && !span.has_lease) forget_holds(place, "has requested it again", event.at, &span);
    if (!span.token || !span.is_guarded) close(work, event.at);
  }
  open_.push_back(open_of(place, event));
}

void CopyWork::on_exit(const CallEvent& event) {
  if (const auto call = running_calls_.extract(event.pid)) {
    auto& its = calls_[call.mapped()];
    its.ended = event.at;
    its.code = event.code;
    // A failed `acquire` leaves an empty token, which `release` refuses before it has read the name.
    const auto has_word = [words = its.text + " "](const std::string& word) {
      return words.find(" " + word + " ") != std::string::npos;
    };
    const auto failed = std::ranges::find_if(open_, [&](const Open& work) {
      return work.has_failed && work.span.place == its.place &&
             std::ranges::any_of(work.span.names, has_word);
    });
    if (its.code == holder::kUsage && has_word("release")) close_failed(failed, its.started);
  }
  for (auto& work : open_) {
    if (work.lockctl != event.pid || work.span.token || std::exchange(work.has_failed, true)) continue;
    work.span.started = event.at;
    work.span.code = event.code;
  }
}

void CopyWork::on_downgrade(const CallEvent& event) {
  for (auto& work : open_) {
    if (work.span.token != event.work.token || work.span.slots.empty()) continue;
    ended_.emplace_back(work.span).ended = event.at;
    work.span.slots.clear();
    work.span.started = work.span.ended = event.at;
  }
}

void CopyWork::on_release(sim::Place place, const CallEvent& event) {
  const auto& name = event.work.names.at(0);
  const auto is_meant = [&](const Open& work) {
    return work.span.place == place && work.span.is_detached && work.span.has(name) && work.span.token;
  };
  if (const auto last = std::find_if(open_.rbegin(), open_.rend(), is_meant); last != open_.rend())
    return close(std::next(last).base(), event.at);
  const auto failed = std::ranges::find_if(open_, [&](const Open& work) {
    return work.has_failed && work.span.has(name) && work.has_process_of(event);
  });
  close_failed(failed, event.at);
}

void CopyWork::close_failed(Position failed, sim::Time released) {
  // A script that gives up needs a moment to reach the release in its trap.
  constexpr sim::Duration kGivingUpMax = std::chrono::milliseconds(250);
  if (failed == open_.end()) return;
  if (released - failed->span.started -
          scripts_.paused_time(failed->span.place, failed->span.started, released) >
      kGivingUpMax)
    ended_.emplace_back(failed->span).ended = released;
  open_.erase(failed);
}

void CopyWork::on_copy_end(sim::Place place, const std::string& how, sim::Time now) {
  for (auto next = open_.begin(); next != open_.end();) {
    if (const auto work = next++; work->span.place == place) close(work, work->span.ended);
  }
  std::erase_if(running_calls_, [&](const auto& call) { return calls_[call.second].place == place; });
  forget_holds(place, how, now, nullptr);
}

void CopyWork::forget_holds(sim::Place place, const std::string& how, sim::Time now,
                            const sim::WorkSpan* requested) {
  for (const auto& [name, work] : endless_) {
    if (work.place == place && (requested == nullptr || requested->token == work.token))
      left_.try_emplace(name, LeftHold{work, name, sim::kNobody, how, now});
  }
}

std::vector<sim::WorkSpan> CopyWork::spans() const {
  auto spans = ended_;
  for (const auto& work : open_) {
    if (work.span.token) spans.push_back(work.span);
  }
  return spans;
}

std::optional<LeftHold> CopyWork::find_left_hold(sim::Time before) const {
  for (auto [name, left] : left_) {
    if (left.since > before || !scripts_.holds().current(name).contains(left.work.token)) continue;
    for (const auto& request : open_) {
      if (!request.span.token && request.span.has(name)) return left.waiter = request.span.place, left;
    }
  }
  return std::nullopt;
}

}  // namespace real
