#include "sim/real/copy_clients.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/json/parse.hpp"
#include "sim/scenario/settings.hpp"

namespace real {
namespace {

std::vector<std::uint32_t> clients_with(const sim::Scenario& scenario, const std::string& program) {
  std::vector<std::uint32_t> clients;
  for (std::uint32_t client = 1; client <= scenario.clients; ++client) {
    if (scenario.workload_of(client).tuning.program == program) clients.push_back(client);
  }
  return clients;
}

void assign_program(sim::Scenario& scenario, std::vector<std::uint32_t> clients, const char* program) {
  if (clients.empty()) return;
  auto& entry = scenario.workload.emplace_back();
  entry.clients = std::move(clients);
  entry.tuning.program = program;
}

}  // namespace

base::Result<sim::Scenario> sized_for_copies(sim::Scenario scenario, std::uint32_t copies) {
  const auto doc = bounded_json::parse_ordered(scenario.text, bounded_json::kOwnValuesMax).value();
  if (doc.contains("workload") && !doc["workload"].empty()) return scenario;
  const auto count = std::to_string(copies);
  auto sized = sim::parse_scenario(sim::with_setting(scenario.text, "cluster.clients=" + count).value(),
                                   scenario.file + " with --copies " + count);
  if (!sized) return sized;
  sized->file = scenario.file;
  return sized;
}

sim::Scenario with_copies(sim::Scenario scenario, std::uint32_t copies) {
  auto chosen = clients_with(scenario, sim::kExternalProgram);
  for (const auto idle : clients_with(scenario, "idle")) chosen.push_back(idle);
  while (chosen.size() < copies) chosen.push_back(++scenario.clients);
  assign_program(scenario, {chosen.begin() + copies, chosen.end()}, "idle");
  assign_program(scenario, {chosen.begin(), chosen.begin() + copies}, sim::kExternalProgram);
  return scenario;
}

std::vector<sim::Place> copy_places(const sim::Scenario& scenario) {
  auto places = clients_with(scenario, sim::kExternalProgram);
  for (auto& place : places) place += scenario.machines() - 1;
  return places;
}

bool has_only_copies(const sim::Scenario& scenario) {
  const auto copies = copy_places(scenario).size();
  return copies > 0 && copies + clients_with(scenario, "idle").size() == scenario.clients;
}

}  // namespace real
