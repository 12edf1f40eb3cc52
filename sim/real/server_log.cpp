#include "sim/real/server_log.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "core/json/parse.hpp"

namespace real {

namespace {

raft::Configuration read_members(const nlohmann::json& line) {
  const auto ids = [&](const char* field) { return line.value(field, std::vector<std::uint64_t>()); };
  const auto outgoing = ids("outgoing");
  raft::Configuration configuration;
  const auto add = [&](const char* field, raft::Suffrage suffrage) {
    for (const auto id : ids(field)) {
      auto& member = configuration.members.emplace_back();
      member.id = raft::NodeId(id);
      member.suffrage = suffrage;
      member.outgoing = std::ranges::count(outgoing, id) > 0;
    }
  };
  add("voters", raft::Suffrage::voter);
  add("learners", raft::Suffrage::learner);
  add("leaving", raft::Suffrage::leaving);
  std::ranges::sort(configuration.members, {}, &raft::Member::id);
  return configuration;
}

}  // namespace

std::optional<LogEvent> read_json_line(std::string_view line) {
  const auto json = bounded_json::parse(line, bounded_json::kRequestValuesMax);
  if (!json.ok() || !json->contains("event")) return std::nullopt;
  const auto text = [&](const char* field) { return json->value(field, std::string()); };
  const auto number = [&](const char* field) { return json->value(field, std::uint64_t{0}); };
  try {
    return LogEvent{.event = text("event"),
                    .group = number("group"),
                    .lock = text("name"),
                    .state = text("state"),
                    .reason = text("reason"),
                    .token = number("token"),
                    .session = number("session"),
                    .index = number("index"),
                    .term = number("term"),
                    .members = read_members(json.value())};
  } catch (const nlohmann::json::type_error&) {
    return std::nullopt;
  }
}

}  // namespace real
