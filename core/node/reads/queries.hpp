// Checks and evaluates queries on the applied state. These functions change nothing.
#pragma once

#include <optional>

#include "core/node/step/context.hpp"

namespace node {

// Returns the first name that the query reads and another group owns. A query that spans groups by design,
// such as a listing, states in its reply which names it covers.
std::optional<lock::Elsewhere> find_unowned(const lock::Machine& machine, const lock::Query& query);
// Returns a refusal if the client may not run the query, or if its range of keys is invalid.
std::optional<lock::Refused> check_query(const Context& context, const lock::Identity& by,
                                         const lock::Query& query);

lock::NameView status_of(const Context& context, const lock::Identity& by, const lock::GetStatus& query);
lock::Listing listing_of(const Context& context, const lock::Identity& by, const lock::List& query);
lock::Keys keys_of(const Context& context, const lock::Identity& by, const lock::GetKeys& query);
lock::Groups groups_of(const Context& context);
lock::Health health_of(const Context& context);

}  // namespace node
