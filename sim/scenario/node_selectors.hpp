// Words for places in a scenario: server:2, client:any, zone:Z.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// `text` begins with `prefix`; what follows is a number from 1 to `greatest`, or `any`: nothing.
std::optional<std::uint32_t> read_number(const Field& field, const std::string& text, std::string_view prefix,
                                         std::uint32_t greatest);

// Who is in zone:Z, which `text` begins with.
std::vector<Place> read_zone(const Field& field, const std::string& text, const Scenario& scenario);

// `text` is server:N, server:any, client:N, client:any, zone:Z, or any; `field` is blamed where it is not.
std::vector<Place> read_places(const Field& field, const std::string& text, const Scenario& scenario);

// The same for a key that only servers have.
std::vector<Place> read_servers(const Field& field, const std::string& text, const Scenario& scenario);

// `cluster.zones`, after the numbers of servers and clients: {"a": [1, 2, "client:3"], …}.
void read_zones(const Field& field, Scenario& scenario);
// Returns whether the member is any, server:any or client:any.
bool is_any(const Field& member);
// Reads the number of a server, or a name as read_places() does.
std::vector<Place> read_member(const Field& field, const Scenario& scenario);

namespace syntax {
// What read_places() and read_member() read.
Type places_type();
Type member_type();
}  // namespace syntax

}  // namespace sim
