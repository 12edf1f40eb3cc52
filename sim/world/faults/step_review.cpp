#include "sim/world/faults/step_review.hpp"

#include <algorithm>
#include <set>

#include "sim/scenario/action_names.hpp"
#include "sim/scenario/switch_edits.hpp"
#include "sim/workloads/scripts/script.hpp"

namespace sim {

namespace {

std::string step_label(const Step& step) {
  return (step.added_by.empty() ? step.path : "switch " + step.added_by) + " (" + verb_of(step.action) + ")";
}

std::vector<std::string> names_in_step(const Step& step) {
  std::vector<std::string> names;
  if (step.select.selector == Selector::holder) names.push_back(step.select.lock);
  const auto* when = base::get_if<When>(&step.trigger);
  if (when != nullptr && when->where.contains("lock")) names.push_back(when->where.at("lock"));
  return names;
}

Obstacle obstacle_of(const Workload& entry, const Scenario& scenario, Place first_client,
                     const Surroundings& clients) {
  if (entry.tuning.program == "idle" || entry.tuning.program == kExternalProgram) return std::nullopt;
  if (const auto& script = entry.tuning.script) {
    const bool limits_exits = std::ranges::any_of(scenario.bounds, [&](const Bound& bound) {
      return bound.exits && bound.exits->line.value_or(script->line) == script->line;
    });
    if (clients.scripts.has_started(script->line)) {
      if (limits_exits || !clients.scripts.has_only_failed(script->line)) return std::nullopt;
      return "every call of lockctl was refused or did not reach the cluster; if that is intended, list "
             "the exit code, as in \"expect\": {\"exit_codes\": [0, 125]}";
    }
    return script->cron ? "its crontab line was never due; set clock.start to shortly before its time"
                        : "its line was never started";
  }
  const bool expects_refusals = entry.tuning.program == "intruder" || entry.tuning.program == "meddle";
  Obstacle obstacle = "later entries have taken all its clients";
  for (std::uint32_t client = 1; client <= scenario.clients && obstacle; ++client) {
    if (&scenario.workload_of(client) != &entry) continue;
    obstacle = clients.client_effects.obstacle_of(first_client + client - 1);
    if (!obstacle) obstacle = clients.write_effects.obstacle_of(first_client + client - 1);
    if (obstacle && expects_refusals && obstacle->starts_with(kOnlyRefused)) obstacle.reset();
  }
  return obstacle;
}

// Later work depends on what the servers have kept of the work before their crash.
bool is_crash_between_work(const Step& step, const Exposure& exposure, const WorkLog& work) {
  return base::holds_alternative<Crash>(step.action) && exposure.clients.empty() &&
         work.has_work({}, Time(0), exposure.from) && work.has_work({}, exposure.from, Time::max());
}

std::set<std::uint64_t> steps_that_met_work(const Scenario& scenario, const Faults& faults,
                                            const Surroundings& clients) {
  const auto& work = clients.work;
  std::set<std::uint64_t> met;
  for (const auto& one : faults.exposures()) {
    if (met.contains(one.step)) continue;
    if (work.has_work(one.clients, one.from, one.until) ||
        is_crash_between_work(scenario.timeline[one.step], one, work) ||
        clients.scripts.has_kept_hold(one.clients, one.from, one.until))
      met.insert(one.step);
  }
  return met;
}

// `heal` and `restart` only end faults, and a switch does not know when the clients work.
bool must_meet_work(const Step& step) {
  return step.added_by.empty() && !base::holds_alternative<Heal>(step.action) &&
         !base::holds_alternative<Restart>(step.action);
}

}  // namespace

StepReview review_steps(const Scenario& written, const Scenario& variant, const Surroundings& clients,
                        const Faults& faults) {
  StepReview review;
  // A scenario without any work examines only the servers.
  const bool has_work = std::ranges::any_of(
      written.workload, [](const Workload& entry) { return entry.tuning.program != "idle"; });
  const auto met = steps_that_met_work(variant, faults, clients);
  const auto add = [&](const Step& step, std::vector<std::string>& list) {
    const auto label = step_label(step);
    if (std::ranges::find(list, label) == list.end()) list.push_back(label);
    for (const auto& name : names_in_step(step)) {
      if (!clients.names_in_use.contains(name) && !clients.last_tokens.contains(name))
        review.unused_names.push_back(label + " refers to \"" + name +
                                      "\", which no client acquired or wrote");
    }
  };
  for (std::size_t index = 0; index < variant.timeline.size(); ++index) {
    auto obstacle = clients.step_effects.obstacle_of(index);
    if (!obstacle && has_work && must_meet_work(variant.timeline[index]) && !met.contains(index))
      obstacle = "no working client met it; move it into the work, or let the work last longer";
    if (!obstacle || variant.timeline[index].added_by == kChaos) continue;
    add(variant.timeline[index], review.idle);
    review.obstacles[step_label(variant.timeline[index])] = *obstacle;
  }
  // A switch may add machines and split the entries, but it keeps the program of each client.
  for (std::size_t index = 0; index < written.workload.size(); ++index) {
    const auto& entry = written.workload[index];
    const auto obstacle = obstacle_of(entry, written, variant.machines(), clients);
    if (!obstacle) continue;
    review.idle.push_back("workload[" + std::to_string(index) + "] (" + entry.tuning.program + ")");
    review.obstacles[review.idle.back()] = *obstacle;
  }
  if (!written.swarm && !written.steps_a_seed) return review;
  for (const auto& step : written.timeline) {
    if (std::ranges::find(variant.timeline, step.path, &Step::path) == variant.timeline.end())
      add(step, review.left_out);
  }
  return review;
}

}  // namespace sim
