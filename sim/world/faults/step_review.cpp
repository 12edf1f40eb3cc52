#include "sim/world/faults/step_review.hpp"

#include <algorithm>

#include "sim/scenario/action_names.hpp"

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

}  // namespace

StepReview review_steps(const Scenario& written, const Scenario& variant,
                        const std::vector<std::size_t>& idle, const Surroundings& clients) {
  StepReview review;
  const auto add = [&](const Step& step, std::vector<std::string>& list) {
    const auto label = step_label(step);
    if (std::ranges::find(list, label) == list.end()) list.push_back(label);
    for (const auto& name : names_in_step(step)) {
      if (!clients.names_in_use.contains(name) && !clients.last_tokens.contains(name))
        review.unused_names.push_back(label + " refers to \"" + name +
                                      "\", which no client acquired or wrote");
    }
  };
  for (const auto index : idle) add(variant.timeline[index], review.idle);
  if (!written.swarm && !written.steps_a_seed) return review;
  for (const auto& step : written.timeline) {
    if (std::ranges::find(variant.timeline, step.path, &Step::path) == variant.timeline.end())
      add(step, review.left_out);
  }
  return review;
}

}  // namespace sim
