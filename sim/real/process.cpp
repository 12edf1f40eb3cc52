#include "sim/real/process.hpp"

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <stdexcept>
#include <string_view>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace real {

namespace {

std::vector<std::string> variables(const std::map<std::string, std::string>& added) {
  std::vector<std::string> all;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable(*entry);
    if (!variable.starts_with("LOCKD_") &&
        !added.contains(std::string(variable.substr(0, variable.find('=')))))
      all.emplace_back(variable);
  }
  for (const auto& [name, value] : added) all.push_back(name + "=" + value);
  return all;
}

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> out;
  for (auto& word : words) out.push_back(word.data());
  out.push_back(nullptr);
  return out;
}

// A group of its own: an interrupt from the terminal is for the run, which then ends its servers.
[[noreturn]] void become(char* const* words, char* const* environment, int out, pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(127);
  ::setpgid(0, 0);
  ::signal(SIGINT, SIG_DFL);
  ::signal(SIGTERM, SIG_DFL);
  ::signal(SIGHUP, SIG_DFL);
  ::signal(SIGPIPE, SIG_DFL);
  ::signal(SIGTTOU, SIG_DFL);  // A shell that ignores it looks interactive.
  ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  ::dup2(out, STDOUT_FILENO);
  ::dup2(out, STDERR_FILENO);
  ::close_range(3, ~0u, CLOSE_RANGE_CLOEXEC);
  ::execve(words[0], words, environment);
  ::_exit(127);
}

std::string in_words(int status) {
  return WIFSIGNALED(status) ? "signal " + std::to_string(WTERMSIG(status))
                             : "exit status " + std::to_string(WEXITSTATUS(status));
}

}  // namespace

// Outlives its process while a read is under way, and then tells nobody.
class Process::Output : public std::enable_shared_from_this<Output> {
 public:
  Output(boost::asio::io_context& io, int fd, Process& process) : pipe_(io, fd), process_(&process) {}

  void read() {
    pipe_.async_read_some(
        boost::asio::buffer(chunk_),
        [self = shared_from_this()](const boost::system::error_code& error, std::size_t size) {
          if (self->process_ == nullptr) return;
          if (error) return self->process_->on_output_closed();
          self->process_->heard({self->chunk_.data(), size});
          if (self->process_ != nullptr) self->read();
        });
  }
  // Passes on what has arrived.
  void drain() {
    boost::system::error_code error;
    pipe_.non_blocking(true, error);
    while (!error) {
      std::array<char, 4096> rest{};
      const auto size = pipe_.read_some(boost::asio::buffer(rest), error);
      process_->heard({rest.data(), size});
    }
  }
  void close() {
    process_ = nullptr;
    boost::system::error_code ignored;
    pipe_.close(ignored);
  }

 private:
  boost::asio::posix::stream_descriptor pipe_;
  Process* process_;
  std::array<char, 65'536> chunk_;
};

Process::Process(boost::asio::io_context& io, const std::vector<std::string>& words,
                 const std::map<std::string, std::string>& environment, const std::string& log,
                 Handlers handlers)
    : handlers_(std::move(handlers)) {
  auto command = words;
  auto settings = variables(environment);
  const auto arguments = pointers_to(command);
  const auto pairs = pointers_to(settings);
  int ends[2];
  log_ = ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (log_ < 0 || ::pipe2(ends, O_CLOEXEC) != 0)
    throw std::runtime_error(log + ": cannot write the log file");
  const pid_t self = ::getpid();
  pid_ = ::fork();
  if (pid_ == 0) become(arguments.data(), pairs.data(), ends[1], self);
  ::close(ends[1]);
  output_ = std::make_shared<Output>(io, ends[0], *this);
  if (pid_ < 0) throw std::runtime_error("cannot start a process");
  output_->read();
}

Process::~Process() {
  if (pid_ > 0) {
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
  }
  output_->close();
  ::close(log_);
}

void Process::signal(int number) {
  if (pid_ > 0) ::kill(pid_, number);
}

bool Process::has_exited() const {
  siginfo_t state{};
  return pid_ > 0 && ::waitid(P_PID, static_cast<id_t>(pid_), &state, WEXITED | WNOHANG | WNOWAIT) == 0 &&
         state.si_pid != 0;
}

void Process::finish() {
  output_->drain();
  output_->close();
  reap();
}

void Process::heard(std::string_view bytes) {
  said_ += bytes;
  std::size_t begin = 0;
  for (std::size_t end; (end = said_.find('\n', begin)) != std::string::npos; begin = end + 1) {
    const auto line = said_.substr(begin, end - begin);
    [[maybe_unused]] const auto written = ::write(log_, (line + "\n").data(), line.size() + 1);
    handlers_.line(line);
  }
  said_.erase(0, begin);
}

void Process::on_output_closed() {
  if (handlers_.ends_with_output) reap();
}

void Process::reap() {
  if (!said_.empty()) heard("\n");
  int status = 0;
  while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
  }
  pid_ = -1;
  const auto ended = handlers_.ended;
  ended({WIFEXITED(status) ? WEXITSTATUS(status) : -1, in_words(status),
         WIFSIGNALED(status) ? WTERMSIG(status) : 0});
}

}  // namespace real
