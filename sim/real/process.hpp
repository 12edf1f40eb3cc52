// A child process of this one, which dies with it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace boost::asio {
class io_context;
}

namespace real {

struct Exit {
  int code = -1;     // -1 after a signal
  std::string text;  // "exit status 70", "signal 6"
  int signal = 0;

  int shell_code() const { return signal != 0 ? 128 + signal : code; }
};

class Process {
 public:
  struct Handlers {
    // Of what it says on standard output or error, without its newline.
    std::function<void(const std::string& line)> line;
    // It has ended by itself. At most once; may destroy this object.
    std::function<void(const Exit& how)> ended;
    // Only its end closes its output. Otherwise the owner must poll has_exited().
    bool ends_with_output = true;
  };
  // `words`: program and arguments. `environment` is added to this process's, less what begins with LOCKD_.
  // What it says is also appended to the file `log`. An exception where no process can be had.
  Process(boost::asio::io_context& io, const std::vector<std::string>& words,
          const std::map<std::string, std::string>& environment, const std::string& log, Handlers handlers);
  // Kills what still runs.
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  // Until it has ended it is this process's child: its number is nobody else's.
  void signal(int number);
  pid_t pid() const { return pid_; }
  // Returns true if it has ended, and that has not been reported.
  bool has_exited() const;
  // Requires that. Reads the output that has arrived, and reports the end.
  void finish();

 private:
  class Output;

  void heard(std::string_view bytes);
  void on_output_closed();
  void reap();

  Handlers handlers_;
  pid_t pid_ = -1;
  std::shared_ptr<Output> output_;
  int log_ = -1;
  std::string said_;  // of a line that has no end yet
};

}  // namespace real
