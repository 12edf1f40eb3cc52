// The fields that the JSON log has for a node's events. docs/reference/log.md lists them.
#pragma once

#include "core/base/id.hpp"
#include "core/node/node.hpp"
#include "net/log/log.hpp"

namespace net {

// Returns no fields for a note that has only a message.
LogFields log_fields(base::GroupId group, const node::Note& note);

}  // namespace net
