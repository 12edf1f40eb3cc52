// Once a second, a server reports on the groups that it leads to the leader of the first group. A report may
// be lost, because the next one repeats its content.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/policy.hpp"
#include "core/api/types.hpp"
#include "core/base/fields.hpp"
#include "core/base/id.hpp"
#include "core/base/result.hpp"

namespace wire {

struct GroupReport {
  base::GroupId group;
  std::uint64_t placed = 0;      // the lock::Replicas::version whose members it has committed; 0: none
  std::uint64_t rate = 0;        // requests per second
  std::uint64_t names = 0;       // locks, records and keys
  std::string split_point = {};  // about half of the requests go to names from here on; empty: no such name
  std::string key_split_point = {};  // the same if the keys may be divided
  std::string middle = {};           // about half of its records and keys have names from here on
  // For each cluster-wide quota: what the group uses, and what it believes that the others use.
  std::map<std::string, lock::Usage> usage = {};
  std::map<std::string, lock::Usage> usage_elsewhere = {};
  std::uint64_t used_percent = 0;  // of the limit of locks, records, bytes or jobs that it is closest to
  bool operator==(const GroupReport&) const = default;
  FIELDS(group, placed, rate, names, split_point,
         IGNORABLE_SINCE(3, key_split_point, middle, usage, usage_elsewhere),
         IGNORABLE_SINCE(4, used_percent));
};

// The wait-for edges between sessions that have been waiting for some time.
struct Waits {
  struct Wait {
    lock::SessionId from;
    lock::SessionId on;
    std::string name;
    lock::Sequence request = {};
    std::uint32_t permits =
        0;  // If not 0, the name is lost only when so many of its edges lead to stuck sessions.
    std::uint32_t spare = 0;  // The request is stuck only when it has lost more names than this.
    bool operator==(const Wait&) const = default;
    FIELDS(from, on, name, IGNORABLE_SINCE(3, request, permits, spare));
  };
  // The sessions and detached holds under which a session runs.
  struct Party {
    std::vector<lock::SessionId> ancestors;
    std::vector<lock::Token> shown;
    bool operator==(const Party&) const = default;
    FIELDS(ancestors, shown);
  };
  std::vector<Wait> waits;
  std::map<lock::SessionId, Party> parties;
  std::map<lock::Token, lock::SessionId> owners;  // of the detached holds that block a waiter
  bool operator==(const Waits&) const = default;
};

struct Report {
  std::vector<GroupReport> groups;
  Waits waits = {};
  bool operator==(const Report&) const = default;
  FIELDS(groups, waits.waits, waits.parties, waits.owners);
};

std::string encode(const Report& m, base::Level level = base::kLevelNewest);
base::Result<Report> decode_report(std::string_view bytes, base::Level level = base::kLevelNewest);

}  // namespace wire
