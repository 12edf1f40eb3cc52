// The names of a run's machines and operations in the HTML report.
#pragma once

#include <string>

#include "sim/explain/examine.hpp"

namespace raftsim {

inline bool is_client(const sim::Overview& run, sim::Place place) {
  return place >= run.machines && place < run.machines + run.clients;
}

// Returns the name of the machine on which that server runs or ran.
std::string node_name(const sim::Overview& run, std::uint64_t node);
// These return names such as "server 2" and "client 6". The history gives a client a new number after an
// operation with an unknown outcome.
std::string name_of(const sim::Overview& run, sim::Place place);
inline std::string name_of(const sim::Examined& run, sim::Place place) {
  return name_of(run.whole, place);
}
std::string client_name(const sim::Examined& run, std::uint64_t client);
// These describe the request and the reply, such as "acquire" and "token 8".
std::string request_text(const check::Operation& operation);
std::string reply_text(const check::Operation& operation);

// These return text such as "leader" and "leader, term 3", and the CSS classes of a bar with that text.
std::string role_name(const sim::ServerState& state);
std::string role_text(const sim::ServerState& state);
std::string role_classes(const sim::ServerState& state);

}  // namespace raftsim
