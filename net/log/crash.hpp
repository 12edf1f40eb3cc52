// Flushes the log before the process crashes, provided that the log has a reader.
#pragma once

#include <string_view>

namespace net {

// Installs process-wide handlers. A fatal signal keeps its effect, delayed by at most half a second. Running
// out of memory logs one line and exits with 71 (EX_OSERR).
void prepare_for_crashes();

// Logs and flushes the last line before the process exits.
void log_last_line(std::string_view text);

}  // namespace net
