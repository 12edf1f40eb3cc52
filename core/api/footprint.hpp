// What each request reads or writes. Routing, ownership, access rights and rate quotas all use this one
// declaration, and the state machine checks the writes of a request against it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/request.hpp"
#include "core/api/rights.hpp"

namespace lock {

// One name or range of a request. Keys are in the form that scoped() gives them.
struct Use {
  std::string name;                    // of a range, the first name
  std::optional<Right> right = {};     // nullopt: the caller's session or token is enough
  bool is_charged = false;             // counts against a rate quota
  std::optional<KeyRange> range = {};  // nullopt: only `name`
  std::string pattern = {};            // covers the range in access rules
  // False if each group replies for the names that it owns, and a server merges the replies.
  bool needs_owner = true;

  KeyRange names() const { return range ? *range : only(name); }
  const std::string& rule_pattern() const { return range ? pattern : name; }
};

// The owner of the first name executes the request.
std::vector<Use> footprint_of(const Operation& operation);
// Returns nullopt for a query about the cluster.
std::optional<Use> footprint_of(const Query& query);

// These return the name whose owner executes the request, or an empty string if there is none.
std::string name_in(const Operation& operation);
std::string name_in(const Query& query);
std::string name_in(const Request& request);
// Returns the first name of each use.
std::vector<std::string> names_in(const Operation& operation);
// Returns the sessions to which a transaction attaches keys, each once.
std::vector<SessionId> sessions_in(const Operation& operation);

// Returns whether a watch of this name covers all names or keys that begin with it.
bool is_watched_prefix(std::string_view name);
KeyRange watched_names(std::string_view watched);

}  // namespace lock
