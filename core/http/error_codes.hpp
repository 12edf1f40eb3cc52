// The error codes of the HTTP API. A test checks that the reference and openapi.json list the same ones.
#pragma once

#include <cstdint>
#include <span>

namespace http {

enum class ErrorCode : std::uint8_t {
  malformed,
  plain_http,
  unknown_caller,
  rejected_credentials,
  forbidden,
  foreign_page,
  no_such_path,
  not_held,
  no_record,
  no_job,
  no_key,
  wrong_method,
  no_outcome,
  held,
  deadlock,
  stale_token,
  given_up,
  lease_over,
  superseded,
  session_full,
  session_expired,
  changed,
  conflict,
  invalid,
  over_quota,
  unsupported,
  only_locks,
  unexpected,
  no_room,
  unavailable,
  stuck,
  unknown,
};

struct ErrorDefinition {
  ErrorCode code;
  unsigned status;
  const char* name;     // `code` in the response body; it never changes
  const char* meaning;  // in Markdown, as docs/reference/http.md shows it
};

// Includes the codes that lock::RefusalClass assigns to the cluster's refusals. Sorted by status.
std::span<const ErrorDefinition> all_errors();

const ErrorDefinition& definition_of(ErrorCode code);

}  // namespace http
