// What the routes that return one page of rows from several groups have in common.
#pragma once

#include <nlohmann/json.hpp>

#include "core/http/fields.hpp"

namespace net::http {

// Consumes the field `limit`.
inline std::size_t row_limit_of(::http::Fields& fields) {
  const auto limit = fields.number("limit").value_or(100);
  if (limit < 1 || limit > 1000) fields.refuse("field 'limit' must be from 1 to 1000");
  return limit;
}

inline nlohmann::json json_of_groups(const auto& groups) {
  auto ids = nlohmann::json::array();
  for (const base::GroupId group : groups) ids.push_back(group.value);
  return ids;
}

}  // namespace net::http
