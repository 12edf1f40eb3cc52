// Responses that show names: their holders, waiters, records, jobs and pool memberships.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "core/http/fields.hpp"
#include "core/http/routes.hpp"

namespace http {

// A job's lateness is by this server's wall clock.
nlohmann::json json_of_name(const ExchangePtr& exchange, const lock::NameView& view);

// Consumes the fields `prefix` and `after`, and responds with one page of the names that `query` selects.
void respond_with_listing(const ExchangePtr& exchange, Fields& fields, lock::List query);

// Consumes the field `only`.
std::optional<lock::NameKind> name_kind_of(Fields& fields);

}  // namespace http
