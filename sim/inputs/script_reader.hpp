// Reads the command line of a workload with lockctl's own parser.
#pragma once

#include "sim/inputs/shell_line.hpp"

namespace sim {

// The result starts once.
base::Result<Script> read_script(std::string_view line, const ValueOf& value_of, const Calendar& calendar);

// `start` is a local date or time, such as 2026-03-29T02:55. Either argument may be empty for the default.
base::Result<Calendar> read_calendar(const std::string& start, const std::string& zone);

}  // namespace sim
