#include "core/api/event.hpp"
#include "core/api/request.hpp"

namespace lock {

const char* name_of(const Operation& operation) {
  return base::tag_name(operation);
}

const char* name_of(const Event& event) {
  return base::tag_name(event);
}

const char* name_of(const Reply& reply) {
  return base::tag_name(reply);
}

}  // namespace lock
