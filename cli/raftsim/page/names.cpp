#include "cli/raftsim/page/names.hpp"

#include <algorithm>

namespace raftsim {

std::string name_of(const sim::Examined& run, sim::Place place) {
  return place == run.scenario.machines() + run.scenario.clients
             ? "operator"
             : sim::Faults::name_of(place, run.scenario.machines());
}

std::string client_name(const sim::Examined& run, std::uint64_t client) {
  const auto& names = run.record.client_names;
  return client >= 1 && client <= names.size() ? names[client - 1] : "client " + std::to_string(client);
}

std::string request_text(const check::Operation& operation) {
  auto text = check::describe(operation.op);
  const auto word = text.find(' ');
  std::replace(text.begin(),
               word == std::string::npos ? text.end() : text.begin() + static_cast<std::ptrdiff_t>(word), '_',
               ' ');
  return text;
}

std::string reply_text(const check::Operation& operation) {
  return operation.ret ? check::describe(operation.ret) : "no reply";
}

std::string role_text(const sim::ServerState& state) {
  if (!state.lives) return "not started";
  const std::string role =
      state.part == sim::Part::pre_candidate ? "pre-candidate" : sim::name_of(state.part);
  return (state.paused ? "paused " : "") + role +
         (state.part == sim::Part::down ? "" : ", term " + std::to_string(state.term));
}

}  // namespace raftsim
