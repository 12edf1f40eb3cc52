#include "sim/scenario/node_selectors.hpp"

#include "core/base/parse_integer.hpp"

namespace sim {

namespace {

std::vector<Place> range(Place first, Place end) {
  std::vector<Place> places;
  for (auto place = first; place < end; ++place) places.push_back(place);
  return places;
}

}  // namespace

std::optional<std::uint32_t> read_number(const Field& field, const std::string& text, std::string_view prefix,
                                         std::uint32_t greatest) {
  const auto digits = std::string_view(text).substr(prefix.size());
  if (digits == "any") return std::nullopt;
  const auto number = base::parse_integer<std::uint32_t>(digits).value_or(0);
  if (number >= 1 && number <= greatest) return number;
  field.fail("expected " + std::string(prefix) + "1 to " + std::string(prefix) + std::to_string(greatest) +
             ", not '" + text + "'");
  return 1;
}

std::vector<Place> read_zone(const Field& field, const std::string& text, const Scenario& scenario) {
  const auto name = text.substr(std::string_view("zone:").size());
  const auto zone = scenario.zones.find(name);
  if (zone != scenario.zones.end()) return zone->second;
  std::vector<std::string> known;
  for (const auto& [other, places] : scenario.zones) known.push_back(other);
  field.fail(known.empty() ? "no zones are defined; add them in cluster.zones"
                           : "unknown zone '" + name + "'" + suggestion(name, known));
  return {};
}

std::vector<Place> read_places(const Field& field, const std::string& text, const Scenario& scenario) {
  const auto machines = scenario.machines();
  if (text == "any") return range(0, machines + scenario.clients);
  if (text.rfind("server:", 0) == 0) {
    const auto number = read_number(field, text, "server:", machines);
    return number ? range(*number - 1, *number) : range(0, machines);
  }
  if (text.rfind("client:", 0) == 0) {
    const auto number = read_number(field, text, "client:", scenario.clients);
    return number ? range(machines + *number - 1, machines + *number)
                  : range(machines, machines + scenario.clients);
  }
  if (text.rfind("zone:", 0) == 0) return read_zone(field, text, scenario);
  field.fail("unknown machine '" + text + "'" +
             suggestion(text, {"server:N", "server:any", "client:N", "client:any", "zone:Z", "any"}));
  return {};
}

std::vector<Place> read_servers(const Field& field, const std::string& text, const Scenario& scenario) {
  if (text.starts_with("server:") || text.starts_with("zone:") || text == "any")
    return read_places(field, text, scenario);
  field.fail("unknown server '" + text + "'" + suggestion(text, {"server:N", "server:any", "zone:Z"}));
  return {};
}

bool is_any(const Field& member) {
  const auto text = member.is_string() ? member.text() : "";
  return text == "any" || text == "server:any" || text == "client:any";
}

std::vector<Place> read_member(const Field& field, const Scenario& scenario) {
  if (field.is_string()) return read_places(field, field.text(), scenario);
  if (!base::parse_integer<std::int64_t>(field.shown()))
    field.fail("expected a name such as \"server:1\", or the number of a server, not " + field.shown());
  return {static_cast<Place>(field.integer(1, scenario.machines()) - 1)};
}

void read_zones(const Field& field, Scenario& scenario) {
  for (const auto& [name, members] : field.members()) {
    auto& zone = scenario.zones[name];
    for (const auto& member : members.elements()) {
      const auto places = read_member(member, scenario);
      zone.insert(zone.end(), places.begin(), places.end());
    }
    if (zone.empty()) members.fail("expected at least one server or client");
  }
}

namespace syntax {

Type places_type() {
  return one_of({choice({"any", "server:any", "client:any"}),
                 text_matching("^((server|client):[0-9]+|zone:.+)$")})
      .defined_as("place",
                  "One or more machines: server:N, client:N, server:any, client:any, zone:Z from "
                  "`cluster.zones`, or any");
}

Type member_type() {
  return one_of({integer(1), places_type()}).defined_as("member");
}

}  // namespace syntax

}  // namespace sim
