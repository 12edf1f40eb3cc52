#include "cli/lockctl/run/retry_streams.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <string>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "cli/common/environment.hpp"
#include "cli/common/write_all.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

// Cron closes the pipe of a job's input just after it has started the job.
constexpr int kInputEndTimeoutMs = 1'000;

bool has_input_ended_empty() {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  int bytes = 0;
  return ::poll(&input, 1, kInputEndTimeoutMs) == 1 && ::ioctl(STDIN_FILENO, FIONREAD, &bytes) == 0 &&
         bytes == 0;
}

bool is_output_also_errors() {
  struct stat output {
  }, errors{};
  return ::fstat(STDOUT_FILENO, &output) == 0 && ::fstat(STDERR_FILENO, &errors) == 0 &&
         output.st_dev == errors.st_dev && output.st_ino == errors.st_ino;
}

}  // namespace

base::Status RetryStreams::begin(bool keeps_output) {
  input_start_ = ::lseek(STDIN_FILENO, 0, SEEK_CUR);
  if (input_start_ < 0 && errno == ESPIPE && ::isatty(STDIN_FILENO) == 0 && !has_input_ended_empty()) {
    return base::Error{
        "--retry-delay: standard input is a pipe, which a second attempt cannot read again; redirect it from "
        "a "
        "file, or add </dev/null"};
  }
  // A log that has both streams would get the discarded output too.
  if (!keeps_output || is_output_also_errors()) return base::Done{};
  const auto directory = cli::environment("TMPDIR");
  auto path = (directory.empty() ? "/tmp" : directory) + "/lockctl-output-XXXXXX";
  output_ = ::mkostemp(path.data(), O_CLOEXEC);
  if (output_ >= 0) ::unlink(path.c_str());
  standard_output_ = output_ < 0 ? -1 : ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
  if (standard_output_ >= 0 && ::dup2(output_, STDOUT_FILENO) >= 0) return base::Done{};
  return base::Error{std::string("--retry-delay: cannot create a file for the output in TMPDIR: ") +
                     std::strerror(errno)};
}

void RetryStreams::start_attempt() {
  if (input_start_ >= 0) ::lseek(STDIN_FILENO, input_start_, SEEK_SET);
  if (output_ >= 0) attempt_start_ = ::lseek(STDOUT_FILENO, 0, SEEK_CUR);
}

void RetryStreams::discard_attempt() const {
  if (output_ < 0) return;
  finish_messages();
  copy_output(attempt_start_, /*is_result=*/false);
  if (::ftruncate(STDOUT_FILENO, attempt_start_) == 0) ::lseek(STDOUT_FILENO, attempt_start_, SEEK_SET);
}

void RetryStreams::finish() {
  if (output_ < 0) return;
  ::dup2(standard_output_, STDOUT_FILENO);
  ::close(standard_output_);
  copy_output(0, /*is_result=*/true);
  ::close(std::exchange(output_, -1));
}

void RetryStreams::copy_output(off_t from, bool is_result) const {
  std::array<char, 1U << 16> block{};
  for (ssize_t count = 0; (count = ::pread(output_, block.data(), block.size(), from)) > 0; from += count) {
    const std::string text(block.data(), static_cast<std::size_t>(count));
    if (!(is_result ? print_unescaped(text) : cli::write_all(STDERR_FILENO, text))) return;
  }
}

}  // namespace lockctl
