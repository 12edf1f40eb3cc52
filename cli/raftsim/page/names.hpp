// The names of a run's machines and operations in the HTML report.
#pragma once

#include <string>

#include "sim/explain/examine.hpp"

namespace raftsim {

// Both return names such as "server 2" and "client 6". The history gives a client a new number after an
// operation with an unknown outcome.
std::string name_of(const sim::Examined& run, sim::Place place);
std::string client_name(const sim::Examined& run, std::uint64_t client);
// These describe the request and the reply, such as "acquire" and "token 8".
std::string request_text(const check::Operation& operation);
std::string reply_text(const check::Operation& operation);

// Returns text such as "leader, term 3".
std::string role_text(const sim::ServerState& state);

}  // namespace raftsim
