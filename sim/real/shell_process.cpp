#include "sim/real/shell_process.hpp"

#include <fcntl.h>
#include <stdexcept>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "core/base/parse_integer.hpp"

namespace real {
namespace {

// The exit code follows it. It shares the pipe with the command's output, so it arrives after that.
constexpr std::string_view kCommandEnded = "raftsim: the command has exited with ";

std::string shell_word(const std::string& text) {
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
}

}  // namespace

int open_new_fifo(const std::string& path) {
  const int fifo =
      ::mkfifo(path.c_str(), 0600) == 0 ? ::open(path.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC) : -1;
  if (fifo < 0) throw std::runtime_error(path + ": cannot create a FIFO");
  return fifo;
}

ShellProcess::ShellProcess(boost::asio::io_context& io, std::string path,
                           const std::map<std::string, std::string>& environment, const std::string& log,
                           Handlers handlers)
    : path_(std::move(path)), fifo_(open_new_fifo(path_)) {
  Process::Handlers own;
  own.ended = [ended = handlers.ended](const Exit& exit) { ended(exit.shell_code()); };
  own.line = [handlers = std::move(handlers)](const std::string& line) {
    const auto at = line.rfind(kCommandEnded);
    const auto code = at == std::string::npos
                          ? std::nullopt
                          : base::parse_integer<int>(line.substr(at + kCommandEnded.size()));
    code ? handlers.command_ended(*code) : handlers.line(line);
  };
  process_ = std::make_unique<Process>(io, std::vector<std::string>{"/bin/sh", path_}, environment, log, own);
}

ShellProcess::~ShellProcess() {
  ::close(fifo_);
  ::unlink(path_.c_str());
}

void ShellProcess::run(const std::vector<std::string>& words,
                       const std::map<std::string, std::string>& variables) {
  std::string line;
  for (const auto& [name, value] : variables) line += name + "=" + shell_word(value) + " ";
  for (const auto& word : words) line += shell_word(word) + " ";
  send(line + "; echo \"" + std::string(kCommandEnded) + "$?\"\n");
}

void ShellProcess::exit(int code) {
  send("exit " + std::to_string(code) + "\n");
}

// The FIFO is empty between two commands, and larger than any of them.
void ShellProcess::send(const std::string& line) {
  if (::write(fifo_, line.data(), line.size()) != static_cast<ssize_t>(line.size()))
    throw std::runtime_error(path_ + ": cannot send a command to the shell");
}

}  // namespace real
