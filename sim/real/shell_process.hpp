// A /bin/sh that runs the commands that it is sent, one at a time. lockctl takes it for the calling script.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/real/process.hpp"

namespace real {

class ShellProcess {
 public:
  struct Handlers {
    std::function<void(const std::string& line)> line;  // of a command's output
    std::function<void(int code)> command_ended;
    // The shell and its command have ended.
    std::function<void(int code)> ended;
  };

  // The shell reads its commands from a new FIFO at `path`. See Process for the other arguments.
  ShellProcess(boost::asio::io_context& io, std::string path,
               const std::map<std::string, std::string>& environment, const std::string& log,
               Handlers handlers);
  ~ShellProcess();
  ShellProcess(const ShellProcess&) = delete;
  ShellProcess& operator=(const ShellProcess&) = delete;

  pid_t pid() const { return process_->pid(); }
  // The command also gets these variables.
  void run(const std::vector<std::string>& words, const std::map<std::string, std::string>& variables);
  void exit(int code);

 private:
  void send(const std::string& line);

  std::string path_;
  int fifo_;
  std::unique_ptr<Process> process_;
};

// Creates a FIFO, and returns a non-blocking descriptor of both its ends. Throws if that fails.
int open_new_fifo(const std::string& path);

}  // namespace real
