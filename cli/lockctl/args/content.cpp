#include "cli/lockctl/args/content.hpp"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <unistd.h>

#include "cli/lockctl/args/values.hpp"
#include "core/api/limits.hpp"

namespace lockctl {
namespace {

void check_content_size(const std::string& flag, const std::string& content) {
  const auto most = lock::widest_limits(lock::Limits()).value_bytes;
  if (content.size() > most)
    throw UsageError(flag + ": the value is too large; the limit is " + std::to_string(most) + " bytes");
}

// Uses read(2), because a stream reports a read error as end of file.
std::string read_all(int fd, const std::string& flag, const std::string& what) {
  std::string text;
  for (char chunk[1 << 16];;) {
    const auto n = ::read(fd, chunk, sizeof chunk);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) throw UsageError(flag + ": cannot read " + what + ": " + std::strerror(errno));
    if (n == 0) return text;
    text.append(chunk, static_cast<std::size_t>(n));
    check_content_size(flag, text);
  }
}

std::string content_of(const std::string& flag, const std::string& given) {
  if (given == "-") return read_all(STDIN_FILENO, flag, "standard input");
  if (!given.starts_with('@')) return given;
  const auto what = "file '" + given.substr(1) + "'";
  const int fd = ::open(given.substr(1).c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) throw UsageError(flag + ": cannot read " + what + ": " + std::strerror(errno));
  try {
    auto text = read_all(fd, flag, what);
    ::close(fd);
    return text;
  } catch (const UsageError&) {
    ::close(fd);
    throw;
  }
}

}  // namespace

std::string read_content(const std::string& flag, const std::string& given) {
  auto content = content_of(flag, given);
  check_content_size(flag, content);
  return content;
}

}  // namespace lockctl
