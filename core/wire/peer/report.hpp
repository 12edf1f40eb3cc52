// What a server tells the leader of the first group once a second, of the groups that it leads itself. It may
// be lost: the next one says it again.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/types.hpp"
#include "core/base/fields.hpp"
#include "core/base/id.hpp"
#include "core/base/result.hpp"

namespace wire {

struct GroupReport {
  base::GroupId group;
  std::uint64_t placed = 0;  // the lock::Replicas::version whose members it has committed; 0: none
  std::uint64_t rate = 0;    // requests a second
  std::uint64_t names = 0;   // locks, records and keys
  std::string cut = {};      // from this name on comes about half of the rate; empty: there is no such name
  bool operator==(const GroupReport&) const = default;
  FIELDS(group, placed, rate, names, cut);
};

// Who has been waiting for whom for a while.
struct Waits {
  struct Wait {
    lock::SessionId from;
    lock::SessionId on;
    std::string name;
    bool operator==(const Wait&) const = default;
    FIELDS(from, on, name);
  };
  // What a session runs under.
  struct Party {
    std::vector<lock::SessionId> above;
    std::vector<lock::Token> shown;
    bool operator==(const Party&) const = default;
    FIELDS(above, shown);
  };
  std::vector<Wait> waits;
  std::map<lock::SessionId, Party> parties;
  std::map<lock::Token, lock::SessionId> owners;  // of the holds that are waited for
  bool operator==(const Waits&) const = default;
};

struct Report {
  std::vector<GroupReport> groups;
  Waits waits = {};
  bool operator==(const Report&) const = default;
  FIELDS(groups, waits.waits, waits.parties, waits.owners);
};

std::string encode(const Report& m);
base::Result<Report> decode_report(std::string_view bytes);

}  // namespace wire
