// How each interface reports a refusal. docs/reference/errors.md shows the same table.
#pragma once

#include "core/api/refusal.hpp"

namespace lock {

struct RefusalClass {
  const char* name;
  RefusalKind kind;
  bool is_temporary;  // The same request may succeed later without any action by the client or an operator.
  int exit_code;      // of lockctl
  int run_exit_code;  // of the verbs that run a command, whose own exit codes must stay distinguishable
  unsigned http_status;
  const char* http_code;
  const char* redis_error;
};

const RefusalClass& class_of(const Refused& refused);

}  // namespace lock
