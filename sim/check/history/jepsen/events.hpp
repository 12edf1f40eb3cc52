// The file formats of Jepsen's events.
#pragma once

#include <string>
#include <string_view>

#include "sim/check/history/jepsen/calls.hpp"

namespace check {

// Each error begins with the line number and a colon.
//
// A vector or list of maps, or a sequence of maps.
base::Result<Calls> read_edn_events(std::string_view text);
// An array of objects, or a sequence of objects.
base::Result<Calls> read_json_events(std::string_view text);
// history.txt, jepsen.log or console output. Lines without any part of an event are counted and skipped.
base::Result<Calls> read_logged_events(std::string_view text);

bool is_jepsen_log(std::string_view text);
bool is_jepsen_json(std::string_view text);

}  // namespace check
