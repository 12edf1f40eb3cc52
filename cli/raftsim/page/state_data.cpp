#include "cli/raftsim/page/state_data.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/raftsim/page/names.hpp"

namespace raftsim {

using nlohmann::json;

namespace {

constexpr std::size_t kStatesMax = 900;

json entries_of(const std::vector<sim::ServerState::Entries>& log) {
  auto all = json::array();
  for (const auto& part : log) all.push_back({part.first, part.last, part.term});
  return all;
}

// A server that has left the cluster is shown by its node id.
json node_name(const sim::Examined& run, const std::optional<std::uint64_t>& node) {
  if (!node || *node == 0) return nullptr;
  const auto at = std::ranges::find(run.record.nodes, *node);
  if (at == run.record.nodes.end()) return "server id " + std::to_string(*node);
  return name_of(run, static_cast<sim::Place>(at - run.record.nodes.begin()));
}

}  // namespace

std::string state_data(const sim::Examined& run, const TimeAxis& axis) {
  json data;
  data["servers"] = json::array();
  for (sim::Place server = 0; server < run.scenario.machines(); ++server)
    data["servers"].push_back(name_of(run, server));
  data["axis"] = json::array();
  for (const auto& [time, x] : axis.places()) data["axis"].push_back({time.count() / 1000, x});
  data["last"] = run.last.count() / 1000;
  data["states"] = json::array();
  const auto& states = run.record.states;
  const auto from = states.size() - std::min(states.size(), kStatesMax);
  for (auto i = from; i < states.size(); ++i) {
    const auto& state = states[i];
    json one{{"at", state.at.count() / 1000}, {"server", state.server}};
    if (state.lives) {
      one["role"] = std::string(state.paused ? "paused " : "") + sim::name_of(state.part);
      one["up"] = state.part != sim::Part::down;
      one["term"] = state.term;
      one["vote"] = node_name(run, state.vote);
      one["leader"] = node_name(run, state.leader);
      one["committed"] = state.committed;
      one["log"] = entries_of(state.log);
      one["snapshot"] = state.snapshot;
      one["disk_term"] = state.disk_term;
      one["disk_vote"] = node_name(run, state.disk_vote);
      one["disk_log"] = entries_of(state.disk_log);
      one["unsynced"] = state.unsynced;
    }
    one["clock_us"] = state.clock_ahead.count() / 1000;
    data["states"].push_back(std::move(one));
  }
  auto text = data.dump(-1, ' ', true, json::error_handler_t::replace);
  // Escaping '<' prevents the text from closing the script or opening a comment.
  for (std::size_t at = 0; (at = text.find('<', at)) != std::string::npos;) text.replace(at, 1, "\\u003c");
  return text;
}

}  // namespace raftsim
