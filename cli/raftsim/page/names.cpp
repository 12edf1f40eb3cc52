#include "cli/raftsim/page/names.hpp"

#include <algorithm>

namespace raftsim {

std::string name_of(const sim::Overview& run, sim::Place place) {
  return place == run.machines + run.clients ? "operator" : sim::Faults::name_of(place, run.machines);
}

std::string node_name(const sim::Overview& run, std::uint64_t node) {
  const auto place = run.record.places.find(node);
  return place == run.record.places.end() ? "server id " + std::to_string(node) : name_of(run, place->second);
}

std::string client_name(const sim::Examined& run, std::uint64_t client) {
  const auto& names = run.whole.record.client_names;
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
  if (holds_alternative<check::Expire>(operation.op)) return "–";
  return operation.ret ? check::describe(operation.ret) : "no reply";
}

std::string role_name(const sim::ServerState& state) {
  if (!state.lives) return "not started";
  return std::string(state.paused ? "paused " : "") +
         (state.part == sim::Part::pre_candidate ? "pre-candidate" : sim::name_of(state.part));
}

std::string role_text(const sim::ServerState& state) {
  return role_name(state) + (state.part == sim::Part::down ? "" : ", term " + std::to_string(state.term));
}

std::string role_classes(const sim::ServerState& state) {
  using enum sim::Part;
  if (state.part == down) return state.lives ? "down" : "not started";
  const bool campaigns = state.part == candidate || state.part == pre_candidate;
  return std::string(state.part == leader ? "leader"
                     : campaigns          ? "candidate"
                                          : "follower") +
         " hue" + std::to_string(state.term % 3) + (state.paused ? " paused" : "");
}

}  // namespace raftsim
