// Prints errors on the standard error of a watched script. The stream is opened only for each message,
// because a reader of a pipe would otherwise wait for the lease renewer.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "cli/lockctl/held_work/work.hpp"

namespace lockctl {

class ScriptStderr {
 public:
  // Notes which stream the script has now. With `keeps_file`, it keeps a copy of this process's standard
  // error if that is a regular file.
  ScriptStderr(pid_t script, bool keeps_file);

  // Returns the copy, or -1.
  int descriptor() const { return file_; }
  // Never blocks. If no process of the script's work has a stream that can be written, the line goes to
  // syslog. This replaces the standard error of this process with /dev/null.
  void print(Work& script, const std::string& line, bool is_error = true) const;

 private:
  using FileId = std::pair<dev_t, ino_t>;

  static std::optional<FileId> file_of(pid_t pid, int descriptor);
  int descriptor_in(pid_t pid) const;
  int open_stream_of(pid_t pid) const;

  std::optional<FileId> original_;
  int file_ = -1;
};

}  // namespace lockctl
