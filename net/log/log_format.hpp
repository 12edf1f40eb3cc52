// How a line of the log is written down.
#pragma once

#include <chrono>
#include <string>

#include "net/log/log.hpp"

namespace net {

enum class LogFormat {
  plain,    // lockd[1]: serving on …
  journal,  // <6>lockd[1]: serving on …, whose number systemd's journal takes for the level (sd-daemon(3))
  text,     // 2026-12-23T16:55:23.042Z info lockd[1]: serving on …
  json,     // {"time":"…","level":"info","source":"lockd[1]","message":"serving on …"}
};

// With time and level where a terminal or a file is behind `fd`: neither adds them. Whoever reads a pipe may,
// and the journal does.
LogFormat format_for(int fd);

// With the line's end.
std::string format_line(LogFormat format, const LogLine& line, std::chrono::system_clock::time_point at);

}  // namespace net
