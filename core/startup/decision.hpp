// Decides what a server with an empty data directory does, from one poll of the other servers. README.md in
// this directory explains why the rules are safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "core/startup/health_poll.hpp"
#include "core/startup/record.hpp"
#include "core/startup/settings.hpp"

namespace startup {

struct Wait {
  std::string why;
  bool needs_operator = false;
};
// Make these founders durable in the record.
struct Adopt {
  Founders founders;
  std::uint64_t epoch = 0;
};
// Create the store of one of the recorded founders.
struct Found {
  base::NodeId id;
};
// Ask this leader for a new id.
struct Join {
  std::string leader;
  std::uint64_t term = 0;
  base::ClusterId cluster = {};
  bool operator==(const Join&) const = default;
};
using Decision = base::Variant<Wait, Adopt, Found, Join>;

// Returns true if the server with this record has given the answer.
bool is_from(const Answer& answer, const Record& record);

// Returns true if the answer is from a listed server of a cluster that this server may join.
bool is_from_possible_cluster(const Answer& answer, const Settings& settings, const Record& record);

// `answers` covers all other listed servers, and may cover more. `has_seen_all_empty` is true if every one of
// them was empty in an earlier poll of this process, which proves that no copy of its record has been used.
Decision decide(const Settings& settings, const Record& record, const std::vector<Answer>& answers,
                bool has_seen_all_empty = false);

// For a server with an outdated store: returns why it must stop instead of joining as a new member.
std::optional<std::string> why_copy_cannot_join(const Settings& settings);

// Is equal on servers that have the same founding terms, the same members in any order, and the same choice
// of
// --clock-tokens.
std::uint64_t list_hash(const Settings& settings);
// Differs for every founding, because the directories do.
base::ClusterId cluster_id(const std::string& cluster_name, const Founders& founders,
                           std::uint64_t epoch = 0);

}  // namespace startup
