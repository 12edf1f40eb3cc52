// The formats of a log line.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "net/log/log.hpp"

namespace net {

enum class LogFormat {
  plain,    // lockd[1]: serving on …
  journal,  // <6>lockd[1]: serving on …; journald reads the prefix as the level (sd-daemon(3))
  text,     // 2026-12-23T16:55:23.042Z info lockd[1]: serving on …
  json,     // {"time":"…","level":"info","source":"lockd[1]","message":"serving on …"}
};

// Chooses a format with time and level if `fd` is a terminal or a file, since neither adds them. The reader
// of a pipe may add them, and the journal does.
LogFormat format_for(int fd);

// Replaces with `?` whatever could end a line or control a terminal: invalid UTF-8, control characters and
// characters that reorder text.
std::string escape_line(std::string_view text);

// The result includes the newline. JSON keeps the text as it is; the other formats apply escape_line().
std::string format_line(LogFormat format, const LogLine& line, std::chrono::system_clock::time_point at);

}  // namespace net
