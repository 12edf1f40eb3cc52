// Decides what a server with an empty data directory does, from one poll of the other servers. README.md in
// this directory explains why the rules are safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "core/startup/health_poll.hpp"

namespace startup {

using Founders = std::vector<lock::Founder>;

// The command line. All addresses are in canonical form.
struct Settings {
  std::string cluster_name;
  std::vector<std::string> members;
  std::string self;  // may be missing from `members`
};

// What the data directory holds until it has a store.
struct Record {
  std::uint64_t directory = 0;    // random; see lock::EmptyServer
  std::uint64_t incarnation = 0;  // random and secret; see lock::AddMember
  Founders founders = {};
  bool operator==(const Record&) const = default;
};

struct Wait {
  std::string why;
  bool needs_operator = false;
};
// Make these founders durable in the record.
struct Adopt {
  Founders founders;
};
// Create the store of one of the recorded founders.
struct Found {
  base::NodeId id;
};
// Ask this leader for a new id.
struct Join {
  std::string leader;
  std::uint64_t term = 0;
  bool operator==(const Join&) const = default;
};
using Decision = base::Variant<Wait, Adopt, Found, Join>;

// Returns true if the server with this record has given the answer.
bool is_from(const Answer& answer, const Record& record);

// `answers` covers all other listed servers, and may cover more.
Decision decide(const Settings& settings, const Record& record, const std::vector<Answer>& answers);

// Is equal on servers that have the same cluster name and the same members in any order.
std::uint64_t list_hash(const Settings& settings);
// Differs for every founding, because the directories do.
base::ClusterId cluster_id(const std::string& cluster_name, const Founders& founders);

// For --bootstrap: returns the address of a server that knows that the member at `self` has had a store.
std::optional<std::string> find_witness(base::ClusterId cluster, const std::string& self,
                                        const std::vector<Answer>& answers);

}  // namespace startup
