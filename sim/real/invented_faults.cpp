#include "sim/real/invented_faults.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/base/random.hpp"
#include "core/json/parse.hpp"
#include "sim/scenario/switch_edits.hpp"

namespace real {
namespace {

constexpr std::int64_t kInventedMillisMin = 10'000, kInventedMillisMax = 600'000;

std::string millis_text(std::int64_t millis) {
  return std::to_string(millis) + "ms";
}

const char* any_of(base::Random& random, std::initializer_list<const char*> choices) {
  return std::data(choices)[random.below(choices.size())];
}

// Each doubling from 250 ms to 16 s is equally likely, so some faults outlast the default lease.
std::int64_t draw_fault_millis(base::Random& random) {
  const auto least = std::int64_t{250} << random.between(0, 5);
  return random.between(least, 2 * least);
}

void draw_action(nlohmann::ordered_json& step, const std::string& target, std::int64_t millis,
                 bool pauses_clients, base::Random& random) {
  const bool is_client = target.find("client") != std::string::npos;
  std::string action = any_of(
      random, {"crash", "partition", "partition", "pause", "pause", "suspend", "delay", "reset_connections"});
  if ((action == "pause" || action == "suspend") && is_client && !pauses_clients) action = "partition";
  step["do"] = action;
  step["select"] = target;
  if (action != "reset_connections") step["for"] = millis_text(millis);
  if (action == "delay") step["by"] = millis_text(random.between(50, 1000));
  if (action == "crash") step["what"] = any_of(random, {"machine", "process"});
  if (action != "partition") return;
  step["shape"] = is_client ? "isolate" : any_of(random, {"isolate", "isolate", "split", "oneway"});
  if (!is_client) step["clients"] = any_of(random, {"near", "far", "random", "both"});
}

// A fault may begin in the second half of the one before it. Every few grants, one is aimed at the holder.
void add_invented_steps(nlohmann::ordered_json& timeline, std::int64_t length, bool pauses_clients,
                        base::Random& random) {
  for (auto at = random.between(100, 1000); at < length;) {
    const auto millis = std::min(draw_fault_millis(random), length - at);
    nlohmann::ordered_json step = {{"at", millis_text(at)}};
    const auto* target = any_of(
        random, {"leader", "leader", "one", "majority", "all", "client:any", "client:any", "client:any"});
    draw_action(step, target, millis, pauses_clients, random);
    timeline.push_back(std::move(step));
    at += millis / 2 + random.between(0, millis + 2000);
  }
  for (const auto latest : {3, 10, 100}) {
    nlohmann::ordered_json step = {{"when", {{"event", "lock_granted"}, {"nth", random.between(1, latest)}}}};
    draw_action(step, "event.client", draw_fault_millis(random), pauses_clients, random);
    timeline.push_back(std::move(step));
  }
  timeline.push_back({{"at", millis_text(length)}, {"do", "heal"}});
}

}  // namespace

base::Result<sim::Scenario> with_invented_faults(const sim::Scenario& scenario, std::uint64_t seed,
                                                 bool pauses_clients) {
  auto doc = bounded_json::parse_ordered(scenario.text, bounded_json::kOwnValuesMax).value();
  auto timeline = nlohmann::ordered_json::array();
  for (std::size_t i = 0; i < doc["timeline"].size(); ++i) {
    if (base::holds_alternative<sim::Order>(scenario.timeline.at(i).action))
      timeline.push_back(doc["timeline"][i]);
  }
  const auto kept = timeline.size();
  const auto written = scenario.timeline_ends() / std::chrono::milliseconds(1);
  const auto length = std::clamp<std::int64_t>(written, kInventedMillisMin, kInventedMillisMax);
  base::Random random(seed, "real chaos");
  add_invented_steps(timeline, length, pauses_clients, random);
  doc["timeline"] = std::move(timeline);
  // The clients get time to finish after the last fault.
  doc["limits"]["sim"] = millis_text(length + scenario.sim_limit / std::chrono::milliseconds(1));
  for (const char* key : {"with", "swarm", "require"}) doc.erase(key);
  auto invented = sim::parse_scenario(doc.dump(), scenario.file + " with chaos");
  if (!invented) return invented;
  invented->file = scenario.file;
  for (auto i = kept; i < invented->timeline.size(); ++i) invented->timeline[i].added_by = sim::kChaos;
  return invented;
}

}  // namespace real
