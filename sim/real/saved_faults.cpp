#include "sim/real/saved_faults.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/base/duration.hpp"
#include "core/json/parse.hpp"
#include "sim/real/fault_report.hpp"
#include "sim/scenario/pretty_json.hpp"

namespace real {
namespace {

using Document = nlohmann::ordered_json;

Document document_of(const std::string& scenario) {
  return bounded_json::parse_ordered(scenario, bounded_json::kOwnValuesMax).value();
}

bool is_heal_step(const Document& step) {
  return step["do"] == "heal";
}

Document selector_of(const sim::Scenario& scenario, const sim::Deed& fault, std::optional<sim::Place> leader,
                     const std::vector<sim::WorkSpan>& work) {
  auto names = Document::array();
  for (const auto target : fault.targets) {
    const bool is_server = target < scenario.machines();
    names.push_back((is_server ? "server:" : "client:") +
                    std::to_string(target + 1 - (is_server ? 0 : scenario.machines())));
  }
  if (names.size() != 1) return names;
  if (fault.targets.front() == leader) return "leader";
  for (const auto& span : work) {
    if (span.token && span.place == fault.targets.front() && span.started <= fault.at &&
        fault.at <= span.ended)
      return "holder:" + span.names.front();
  }
  return names.front();
}

// A step that waits for one event hits a moment that no time could find again.
Document step_of(const sim::Step& step, Document written, const sim::Deed& fault, Document selector) {
  const auto* when = base::get_if<sim::When>(&step.trigger);
  if (fault.ended && step.duration_ns) written["for"] = rounded_time(*fault.ended - fault.at);
  if (when != nullptr && when->every == 0) return written;
  for (const char* trigger : {"at", "every", "random", "when"}) written.erase(trigger);
  if (written.value("shape", "") == "swizzle") written["shape"] = "isolate";
  if (written.contains("select") && !selector.empty()) written["select"] = std::move(selector);
  Document timed{{"at", rounded_time(fault.at)}};
  timed.update(written);
  return timed;
}

// Keeps every `heal`, and the faults whose numbers are chosen.
template <class IsChosen>
Document with_faults(Document doc, IsChosen is_chosen) {
  std::size_t number = 0;
  for (auto& step : std::exchange(doc["timeline"], Document::array())) {
    if (is_heal_step(step) || is_chosen(number++)) doc["timeline"].push_back(std::move(step));
  }
  return doc;
}

std::optional<sim::Duration> duration_in(const Document& step, const char* key) {
  if (!step.contains(key) || !step[key].is_string()) return std::nullopt;
  const auto parsed = base::parse_duration(step[key].get<std::string>());
  return parsed ? std::optional(parsed.value()) : std::nullopt;
}

// Without the faults before it, the program may have ended by the time of a fault.
Document moved_to_the_start(Document doc) {
  constexpr sim::Duration kStart = std::chrono::milliseconds(500);
  for (auto& step : doc["timeline"]) {
    if (!is_heal_step(step) && duration_in(step, "at") > kStart) step["at"] = rounded_time(kStart);
  }
  return doc;
}

}  // namespace

std::string scenario_of(const sim::Scenario& scenario, std::uint64_t seed, const AppliedFaults& applied,
                        const std::vector<sim::WorkSpan>& work) {
  auto doc = document_of(scenario.text);
  const auto written = std::exchange(doc["timeline"], Document::array());
  for (std::size_t i = 0; i < applied.faults.size(); ++i) {
    const auto& fault = applied.faults[i];
    const auto& step = scenario.timeline.at(fault.step);
    if (base::holds_alternative<sim::Heal>(step.action)) continue;
    // --until removes steps, so only the path finds this one in the text.
    const auto index = std::stoul(step.path.substr(step.path.find('[') + 1));
    doc["timeline"].push_back(
        step_of(step, written.at(index), fault, selector_of(scenario, fault, applied.leaders.at(i), work)));
  }
  for (const auto& step : written) {
    if (is_heal_step(step)) doc["timeline"].push_back(step);
  }
  for (const char* key : {"with", "swarm", "require", "$schema"}) doc.erase(key);
  doc["about"] = "The faults of a failed run with real processes.";
  doc["seeds"] = Document::array({seed});
  return sim::pretty(doc);
}

std::size_t count_faults(const std::string& scenario) {
  const auto timeline = document_of(scenario)["timeline"];
  return timeline.size() - static_cast<std::size_t>(std::ranges::count_if(timeline, is_heal_step));
}

std::vector<std::string> with_fewer_faults(const std::string& scenario) {
  const auto doc = document_of(scenario);
  const auto count = count_faults(scenario);
  std::vector<std::string> all;
  const auto add = [&](const Document& fewer) {
    auto text = sim::pretty(fewer);
    if (text != scenario && std::ranges::count(all, text) == 0) all.push_back(std::move(text));
  };
  add(with_faults(doc, [](std::size_t) { return false; }));
  if (count < 2) return all;
  for (auto kept = count; kept-- > 0;)
    add(moved_to_the_start(with_faults(doc, [&](std::size_t one) { return one == kept; })));
  for (auto kept = count; kept-- > 0;) add(with_faults(doc, [&](std::size_t one) { return one == kept; }));
  for (const bool keeps_later : {true, false})
    add(with_faults(doc, [&](std::size_t one) { return (one >= count / 2) == keeps_later; }));
  for (std::size_t dropped = 0; dropped < count; ++dropped)
    add(with_faults(doc, [&](std::size_t one) { return one != dropped; }));
  return all;
}

std::vector<std::string> with_shorter_faults(const std::string& scenario) {
  constexpr sim::Duration kShortest = std::chrono::milliseconds(250);
  std::vector<std::string> all;
  for (const int quarters : {1, 2, 3}) {
    auto doc = document_of(scenario);
    for (auto& step : doc["timeline"]) {
      if (const auto time = duration_in(step, "for"); time && *time * quarters / 4 >= kShortest)
        step["for"] = rounded_time(*time * quarters / 4);
    }
    if (auto text = sim::pretty(doc); text != scenario) all.push_back(std::move(text));
  }
  return all;
}

}  // namespace real
